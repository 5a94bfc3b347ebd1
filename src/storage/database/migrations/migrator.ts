import { Kysely, sql, type Transaction } from 'kysely';
import { after } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type DialectOptions, dialectOf } from '../dialect.ts';
import { DatabaseUnavailable, ForeignKeysEnforced } from '../errors.ts';
import { limits } from '../limits.ts';
import { withRetries } from '../retry.ts';
import { mapSql, outlineOf } from '../sql-text.ts';
import { expandPlaceholders, placeholders } from '../values/types.ts';
import { checkHistory, type History, readHistory, record, unrecorded } from './history.ts';
import { type AnyTables, type Migrations, type Step, stepsOf } from './list.ts';

type Tx = Transaction<AnyTables>;

/** PostgreSQL's `lock_not_available`. */
const isLockTimeout = (error: unknown): boolean =>
  error instanceof DatabaseUnavailable && (error.cause as { code?: unknown })?.code === '55P03';

const concurrentIndex =
  /^\s*create\s+(?:unique\s+)?index\s+concurrently\s+(?:if\s+not\s+exists\s+)?("[^"]+"|\w+)\s+on\b/i;

/** Applies the migrations of one owner, each in a transaction of its own. */
export class Migrator {
  readonly #options: DialectOptions;
  readonly #owner: string;
  readonly #steps: readonly Step[];

  constructor(options: DialectOptions, owner: string, migrations: Migrations) {
    this.#options = options;
    this.#owner = owner;
    this.#steps = stepsOf(owner, migrations);
  }

  /** Returns the history, or throws if this program must not use the database. It changes nothing. */
  async check(db: Kysely<AnyTables> = this.#db()): Promise<History> {
    const history = await readHistory(db, this.#options.engine.system, this.#owner);
    checkHistory(this.#owner, history, this.#steps);
    return history;
  }

  async migrate(): Promise<void> {
    // The usual start finds nothing to do, and takes no lock.
    const history = await this.check();
    if (history.version === 0) await this.#checkSchemaIsNew();
    if (unrecorded(history, this.#steps).length > 0) await this.#adopt();
    for (const step of this.#steps.slice(history.version)) {
      await this.#applyWhenFree(step).catch((error: unknown) => {
        if (error instanceof HoldfastError && !isLockTimeout(error)) throw error;
        const effect = step.transaction === false ? 'may be partly applied' : 'was rolled back';
        const text = `Migration ${step.version} of ${this.#owner} failed and ${effect}`;
        throw new HoldfastError('failed_precondition', `${text}: ${describeError(error)}`, {
          cause: error,
        });
      });
    }
  }

  /** Releases without checksums ignored `schema` in the URL, and kept their tables in `public`. */
  async #checkSchemaIsNew(): Promise<void> {
    const { schema, system } = this.#options.engine;
    if (schema === undefined) return;
    // A user who may not read `public` has no tables there.
    const other = await readHistory(this.#db(), system, this.#owner, 'public.').catch((error: unknown) => {
      if ((error as { code?: unknown }).code !== '42501') throw error;
    });
    if (other === undefined || other.version === 0 || other.applied.length > 0) return;
    const text =
      `DATABASE_URL has schema=${schema}, but the tables of ${this.#owner} are in the schema public: ` +
      'remove the parameter, or move the tables and schema_versions.';
    throw new HoldfastError('failed_precondition', text);
  }

  /** A program still starts if it cannot record checksums: the database or its user may be read-only. */
  async #adopt(): Promise<void> {
    const adopt = async (tx: Tx): Promise<void> => {
      const history = await this.check(tx);
      const steps = unrecorded(history, this.#steps);
      if (steps.length > 0) await record(tx, this.#owner, steps, history.version);
    };
    await this.#db('migration')
      .transaction()
      .execute(adopt)
      .catch((error: unknown) => {
        if (error instanceof HoldfastError && error.code === 'failed_precondition') throw error;
        this.#options.warn(`The checksums of ${this.#owner} were not recorded: ${describeError(error)}`);
      });
  }

  /** A statement that waits for a lock blocks all that queue behind it, so it gives up early and pauses. */
  async #applyWhenFree(step: Step): Promise<void> {
    const { host, engine, telemetry, warn } = this.#options;
    const endMs = host.clock.nowMs() + limits.migrationMsMax;
    const isOutside = step.transaction === false && engine.system === 'postgresql';
    let kind: DialectOptions['kind'] = isOutside ? 'migration lock' : 'migration';
    const attempt = () =>
      this.#db(kind)
        .transaction()
        .execute((tx) => this.#apply(step, tx, isOutside));
    for (;;) {
      try {
        const remaining = await withRetries(host, attempt, telemetry.countRetry);
        for (const text of remaining) await sql.raw(text).execute(this.#db());
        return;
      } catch (error) {
        if (error instanceof ForeignKeysEnforced) kind = 'rebuild';
        else if (!isLockTimeout(error) || host.clock.nowMs() >= endMs) throw error;
        else {
          warn(`Migration ${step.version} of ${this.#owner} is waiting for a lock, and keeps trying.`);
          await after(host.clock, limits.migrationPauseMs * (0.5 + host.random.u32() / 2 ** 32));
        }
      }
    }
  }

  /** Returns the statements that have to run after the commit. */
  async #apply(step: Step, tx: Tx, isOutside: boolean): Promise<readonly string[]> {
    const { system } = this.#options.engine;
    // CREATE INDEX CONCURRENTLY waits for every older snapshot, so the holder of the lock must not read.
    const db = isOutside ? this.#db('migration lock') : tx;
    if ((await this.check(db)).version >= step.version) return [];
    const remaining: string[] = [];
    if (system === 'postgresql') await this.#prepare(db, step);
    if (typeof step.up === 'function') await step.up(tx);
    for (const source of typeof step.up === 'function' ? [] : [step.up].flat()) {
      let text = expandPlaceholders(source, system);
      if (step.transaction !== false && / index concurrently /.test(outlineOf(text))) {
        throw new Error('CONCURRENTLY cannot run in a transaction: write { up, transaction: false }.');
      }
      // SQLite has one writer in any case. Its transaction is its lock, and only VACUUM cannot run in one.
      if (system === 'sqlite')
        text = mapSql(text, (code) => code.replace(/(?<=index)\s+concurrently\b/i, ''));
      else if (isOutside) await dropInvalidIndex(db, text);
      if (system === 'sqlite' && step.transaction === false && /^\s*vacuum\b/i.test(text))
        remaining.push(text);
      else await sql.raw(text).execute(db);
    }
    await record(tx, this.#owner, [step], step.version);
    return remaining;
  }

  /** Creates the schema and the type that the migration needs on PostgreSQL. */
  async #prepare(db: Kysely<AnyTables>, { up }: Step): Promise<void> {
    const { schema } = this.#options.engine;
    const json = placeholders.json.postgresql;
    const select = sql<{ schema: unknown; type: unknown }>`SELECT current_schema() AS schema,
      to_regtype(${json}) AS type`;
    const [found] = (await select.execute(db)).rows;
    if (schema !== undefined && found?.schema === null)
      await sql`CREATE SCHEMA ${sql.id(schema)}`.execute(db);
    if (found?.type === null && typeof up !== 'function' && String(up).includes('{json}')) {
      await sql`CREATE DOMAIN ${sql.id(json)} AS JSONB`.execute(db);
    }
  }

  #db(kind?: DialectOptions['kind']): Kysely<AnyTables> {
    return new Kysely({ dialect: dialectOf({ ...this.#options, kind }) });
  }
}

/** A failed concurrent build leaves an invalid index, which IF NOT EXISTS would accept as complete. */
async function dropInvalidIndex(db: Kysely<AnyTables>, text: string): Promise<void> {
  const name = concurrentIndex.exec(text)?.[1];
  if (name === undefined) return;
  const select = sql`SELECT 1 FROM pg_index WHERE indexrelid = to_regclass(${name}) AND NOT indisvalid`;
  if ((await select.execute(db)).rows.length > 0)
    await sql.raw(`DROP INDEX CONCURRENTLY ${name}`).execute(db);
}
