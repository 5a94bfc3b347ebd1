import { CompiledQuery, sql } from 'kysely';
import type { AnyTables, Database } from '../../../storage/database/index.ts';
import { isPlatformTable } from '../points.ts';
import {
  type SqlTableSchema,
  type TableColumn,
  type TableSnapshotDialect,
  tableSnapshotDialects,
} from './dialects.ts';
import type { RowsByTable, SnapshottableStore } from './store.ts';

/**
 * Matches the tables that are never restored, because running instances keep their positions and leases in
 * memory.
 */
const neverRestored = /^(schema_versions$|holdfast_(events?(_|$)|job_|migr|schema|keys_))/;

export async function queryRows<T>(database: Database<AnyTables>, text: string): Promise<T[]> {
  return (await sql.raw<T>(text).execute(database.withoutPlugins())).rows;
}

/** The tables of one service, on SQLite or PostgreSQL. */
export class SnapshottableSqlStore implements SnapshottableStore {
  readonly idColumns: readonly string[];
  readonly #service: string;
  readonly #database: Database<AnyTables>;
  readonly #dialect: TableSnapshotDialect;
  readonly #tables: readonly SqlTableSchema[];

  static async open(service: string, database: Database<AnyTables>): Promise<SnapshottableSqlStore> {
    const dialect = tableSnapshotDialects[database.status().system];
    const all = await queryRows<TableColumn>(database, dialect.columns);
    const tables = [...Map.groupBy(all, ({ tbl }) => tbl)]
      .filter(([name]) => !neverRestored.test(name))
      .map(([name, columns]) => ({ name, quoted: columns[0]?.quoted ?? name, columns }));
    return new SnapshottableSqlStore(service, database, tables);
  }

  private constructor(service: string, database: Database<AnyTables>, tables: readonly SqlTableSchema[]) {
    this.#service = service;
    this.#database = database;
    this.#dialect = tableSnapshotDialects[database.status().system];
    this.#tables = tables;

    const columns = tables.flatMap((table) => table.columns);
    const serial = columns.filter(({ is_serial }) => is_serial);
    const refersToSerial = ({ name }: TableColumn): boolean => {
      const stem = /^(\w+?)y?(_id|Id)$/.exec(name)?.[1];
      return stem !== undefined && serial.some(({ tbl }) => tbl.startsWith(stem));
    };
    this.idColumns = [...serial, ...columns.filter(refersToSerial)].map(
      ({ tbl, name }) => `${service}.${tbl}.${name}`,
    );
  }

  async snapshot(): Promise<RowsByTable> {
    const own = this.#tables.filter(({ name }) => !isPlatformTable(name));
    const texts = await this.#select(own.map(this.#dialect.json));
    return Object.fromEntries(
      own.map(({ name }, index) => [`${this.#service}.${name}`, JSON.parse(texts[index] || '[]')]),
    );
  }

  async checkpoint(): Promise<() => Promise<boolean>> {
    const dialect = this.#dialect;
    const dumps = [dialect.saveCounters, ...this.#tables.map(dialect.dump)];
    const [counters = '', ...saved] = await this.#select(dumps);
    const all = this.#tables.map((table, index) => ({ table, dump: saved[index] ?? '' }));

    const restore = async (): Promise<boolean> => {
      // A cascade or a trigger may change further tables, so the second attempt refills them all.
      for (let attempt = 0; ; attempt++) {
        const [currentCounters, ...current] = await this.#select(dumps);
        const changed = all.filter(({ dump }, index) => dump !== current[index]);
        if (changed.length === 0 && currentCounters === counters) return true;
        if (attempt === 2) return false;

        const refill = dialect.refill(attempt === 0 ? changed : all);
        // An error is ignored, because the next comparison shows whether a constraint rejected the restore.
        await this.#execute([...refill, counters]).catch(() => {});
      }
    };
    return restore;
  }

  skipIds(count: number): Promise<void> {
    return this.#execute(this.#dialect.skipIds(this.#tables, count));
  }

  /** Evaluates queries that each give one text, in a single statement. */
  async #select(queries: readonly string[]): Promise<string[]> {
    if (queries.length === 0) return [];
    const columns = queries.map((query) => `coalesce((${query}), '')`);
    // Raw rows skip the conversions and the checks that an application's statements get.
    const statement = { ...CompiledQuery.raw(`SELECT ${columns.join()}`), rawRows: 'arrays' };
    const { rows } = await this.#database.withoutPlugins().executeQuery<string[]>(statement);
    return rows[0] ?? [];
  }

  #execute(statements: readonly string[]): Promise<void> {
    const transaction = this.#database.withoutPlugins().transaction().setIsolationLevel('read committed');
    return transaction.execute(async (tx) => {
      for (const text of statements.filter(Boolean)) await sql.raw(text).execute(tx);
    });
  }
}
