import { sql } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Database } from '../database.ts';
import { type MigrationHistory, readMigrationHistory, recordMigrations } from '../migrations/history.ts';
import {
  type AnyTables,
  type MigrationStep,
  type Migrations,
  migrationStepsOf,
  migrationTitleOf,
} from '../migrations/list.ts';
import { openDatabase } from '../open.ts';
import { copyHistoryOf, copyVersions } from '../postgres/placement/copy-state.ts';
import { ProcessConnections } from '../process-connections.ts';
import type { DatabaseClockAndRandom } from '../retry.ts';
import { migrationsAppliedTo } from './applied-migrations.ts';
import { limits } from './limits.ts';

/** What a service's own process, which alone knows its migrations, is told about its SQLite file. */
export interface SourceOutline {
  readonly history: MigrationHistory;
  readonly tables: readonly string[];
}

interface TargetPlace {
  readonly url: string;
  readonly service: string;
  readonly host: DatabaseClockAndRandom;
}

const begun = ["SELECT 'begun'"];

/** The checksum of the second migration stores the fingerprint of the source. */
const finishedFrom = (fingerprint: string): Migrations => [...begun, `SELECT '${fingerprint}'`];

const refusal = (text: string): HoldfastError => new HoldfastError('failed_precondition', text);

/**
 * Marks the copy of a service as begun, and creates its tables as SQLite has them. The service gets a schema
 * of its own, as under `holdfast serve`. A finished copy is left as it is. Resolves to the files through
 * which the rows do not pass.
 */
export async function prepareCopyTarget(
  { url, service, host }: TargetPlace,
  migrations: Migrations,
  source: SourceOutline,
): Promise<readonly string[]> {
  const steps = migrationStepsOf(service, migrations);
  const { count, unpassedFiles } = migrationsAppliedTo(source.history, steps);
  const applied = migrations.slice(0, count);

  const connections = new ProcessConnections(url);
  const options = { host, service, serviceMigrations: applied, connections, isCopy: true };
  await using database = await openDatabase({ url }, options);

  const state = await database.schemaVersion(copyHistoryOf(service));
  if (state === copyVersions.finished) return [];
  if (state === copyVersions.begun) await refuseChangedMigrations(database, service, steps.slice(0, count));
  else await refuseExistingTables(database, source.tables);

  await database.migrate(copyHistoryOf(service), begun);
  await database.migrate(service, applied);
  return unpassedFiles;
}

/** A repeat keeps the tables of the earlier attempt. A line with `replaces` does not change those. */
async function refuseChangedMigrations(
  database: Database<AnyTables>,
  service: string,
  steps: readonly MigrationStep[],
): Promise<void> {
  const { applied } = await readMigrationHistory(database, 'postgresql', service);
  const changed = applied.find(({ version, checksum }) => steps[version - 1]?.checksum !== checksum);
  if (changed === undefined) return;

  const title = migrationTitleOf(steps[changed.version - 1] ?? changed, service);
  throw refusal(
    `${title} has changed since an earlier attempt created its tables in this database. ` +
      'Name an empty database.',
  );
}

/** A copy replaces the rows of its tables, so those must not be another service's or another program's. */
async function refuseExistingTables(
  database: Database<AnyTables>,
  tables: readonly string[],
): Promise<void> {
  const own = tables.filter((name) => !name.startsWith('holdfast_'));
  const { rows } = await sql<{ name: string }>`SELECT name FROM unnest(${own}::text[]) name
    WHERE coalesce(to_regclass(quote_ident(name)), to_regclass(quote_ident(lower(name)))) IN
      (SELECT oid FROM pg_class WHERE relnamespace <> 'pg_catalog'::regnamespace)`.execute(database);
  if (rows.length === 0) return;

  const names = rows.map(({ name }) => name).join(', ');
  throw refusal(`PostgreSQL has ${names} already, of another service or program. Name an empty database.`);
}

/** A service's part of the PostgreSQL database, after `prepareCopyTarget`. */
export class CopyTarget {
  readonly database: Database<AnyTables>;
  readonly #history: string;

  static async open({ url, service, host }: TargetPlace): Promise<CopyTarget> {
    const { statementTimeoutMs } = limits;
    const options = { host, service, statementTimeoutMs, slowQueryMs: statementTimeoutMs, isCopy: true };
    return new CopyTarget(await openDatabase({ url }, options), copyHistoryOf(service));
  }

  private constructor(database: Database<AnyTables>, history: string) {
    this.database = database;
    this.#history = history;
  }

  /** Records migrations as applied, without running them. */
  adoptHistory(owner: string, { version, applied }: MigrationHistory): Promise<void> {
    const steps = applied.map((each) => ({ ...each, up: [], breaking: each.breaking !== 0 }));
    return this.database.exclusively((tx) => recordMigrations(tx, 'postgresql', owner, steps, { version }));
  }

  async isFinished(): Promise<boolean> {
    return (await this.database.schemaVersion(this.#history)) === copyVersions.finished;
  }

  /** Throws unless the finished copy was made from the source as it is now. */
  async checkSource(fingerprint: string): Promise<void> {
    await this.database
      .checkMigrations(this.#history, finishedFrom(fingerprint))
      .catch((error: unknown) => {
        if (!(error instanceof HoldfastError && error.code === 'failed_precondition')) throw error;
        throw refusal(
          'PostgreSQL has an earlier copy, whose SQLite file has changed since, or was another one. ' +
            'It may have newer data too, so it is not overwritten. Name an empty database.',
        );
      });
  }

  /** From here on, the service starts on this database. */
  async finish(fingerprint: string): Promise<void> {
    if (!(await this.isFinished())) await this.database.migrate(this.#history, finishedFrom(fingerprint));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.database.destroy();
  }
}
