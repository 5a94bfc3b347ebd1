import type { PGlite } from '@electric-sql/pglite';
import { expandTypePlaceholders } from '../../../storage/database/engines/index.ts';
import { limits } from '../limits.ts';
import { readDoBlock } from './blocks.ts';
import type { Catalog, CatalogObject, CatalogTable, ScratchDatabase } from './catalog.ts';
import { startPglite } from './pglite.ts';
import { postgresObjectsSql, postgresTablesSql } from './postgres-catalog.ts';
import { standInFor } from './stand-ins.ts';

const emptySql = `DO $$ DECLARE name text; BEGIN
    FOR name IN SELECT nspname FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)' LOOP
      EXECUTE format('DROP SCHEMA IF EXISTS %I CASCADE', name);
    END LOOP;
  END $$;
  CREATE SCHEMA public;
  CREATE DOMAIN public.${expandTypePlaceholders('{json}', 'postgresql')} AS jsonb`;

const beginSql = `RESET ROLE; RESET ALL; DISCARD TEMP;
  SET search_path = public; SET check_function_bodies = off; BEGIN`;

/** Starting takes seconds, so a closed database is emptied and used again. */
const idle: PGlite[] = [];

/** PostgreSQL itself, compiled to WebAssembly. */
export class ScratchPostgres implements ScratchDatabase {
  readonly #postgres: PGlite;

  private constructor(postgres: PGlite) {
    this.#postgres = postgres;
  }

  static async open(projectFolder: string): Promise<ScratchPostgres> {
    const postgres = idle.pop() ?? (await startPglite(projectFolder));
    await postgres.exec(emptySql);
    await postgres.exec(beginSql);
    return new ScratchPostgres(postgres);
  }

  async run(source: string, isPending: boolean): Promise<void> {
    const sql = expandTypePlaceholders(source, 'postgresql');
    const block = isPending ? readDoBlock(sql) : undefined;
    const notices = await this.#runWithStandIns(block?.traced ?? sql, isPending);

    // With stored rows a block may take other branches. A statement that fails here does not fit the schema,
    // which is what its condition guards against.
    for (const statement of block?.definitions ?? []) {
      if (!notices.includes(statement)) await this.#attempt(statement).catch(() => {});
    }
  }

  async plan(sql: string): Promise<void> {
    await this.#attempt(`EXPLAIN (GENERIC_PLAN) ${expandTypePlaceholders(sql, 'postgresql')}`);
  }

  async endMigration(): Promise<void> {
    await this.#postgres.exec('COMMIT').finally(() => this.#postgres.exec(beginSql));
  }

  async catalog(): Promise<Catalog> {
    const tables = await this.#postgres.query<CatalogTable>(postgresTablesSql);
    const objects = await this.#postgres.query<CatalogObject>(postgresObjectsSql);
    return { tables: tables.rows, objects: objects.rows };
  }

  async close(): Promise<void> {
    await this.#postgres.exec('COMMIT');
    idle.push(this.#postgres);
  }

  async #runWithStandIns(source: string, isPending: boolean): Promise<string[]> {
    let sql = source;
    for (let count = 0; ; count++) {
      try {
        return await this.#attempt(sql);
      } catch (error) {
        const standIn = standInFor(error as Error, sql, isPending);
        if (standIn === undefined || count === limits.standInsMax) throw error;

        // It may exist already. Any other failure shows in the next attempt.
        if (standIn.preparation !== undefined) await this.#attempt(standIn.preparation).catch(() => {});
        sql = standIn.sql;
      }
    }
  }

  /** Resolves to the notices that the statement raised. */
  async #attempt(sql: string): Promise<string[]> {
    const notices: string[] = [];
    await this.#postgres.exec('SAVEPOINT attempt');
    try {
      await this.#postgres.exec(`${sql}\n; RELEASE attempt`, {
        onNotice: ({ message = '' }) => notices.push(message),
      });
      return notices;
    } catch (error) {
      await this.#postgres.exec('ROLLBACK TO attempt; RELEASE attempt');
      throw error;
    }
  }
}
