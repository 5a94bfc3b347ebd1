import {
  type DatabaseEngine,
  DatabaseUnavailable,
  OutcomeUnknownError,
  type TransactionSession,
} from '../../../storage/database/engines/index.ts';
import type { VirtualProcess } from '../../virtual-node/index.ts';
import {
  describeSqlStatement,
  type FaultPoint,
  isPlatformTable,
  mergeTableAccess,
  type TableAccess,
} from '../primitives/points.ts';
import { applicationCallSite } from '../primitives/sites.ts';
import { labelsOfAccess, tableNamesInSql, writtenTableNamesInSql } from '../primitives/sql-labels.ts';
import type { SimulationRunContext } from '../world/world.ts';
import type { SqliteAccessInspector } from './tables/sqlite-access.ts';

type Statement = Parameters<TransactionSession['query']>[0];
type Result = Awaited<ReturnType<TransactionSession['query']>>;

/**
 * Matches the heartbeat tables. Heartbeats never stop, so they count neither as activity nor as fault points.
 */
const heartbeat = /holdfast_\w*_(members|readers)/i;
const write = /^\s*(?!select|with|\s)|^\s*with\b.*\b(insert into|delete from|update \S+ set)\b/is;

interface EngineUser {
  readonly world: SimulationRunContext;
  readonly process: VirtualProcess;
  readonly isShared: boolean;
  readonly sqlite: SqliteAccessInspector | undefined;
}

/**
 * Wraps a process's database engine, adding fault injection points at its reads and commits. A `shared`
 * engine is SQLite: it outlives the process, and its statements are given a duration, because two processes
 * could not interleave if statements took no virtual time.
 */
export function withDatabaseFaults(
  engine: DatabaseEngine,
  world: SimulationRunContext,
  process: VirtualProcess,
  sqlite: SqliteAccessInspector | undefined,
): DatabaseEngine {
  const isShared = sqlite !== undefined;
  const user = { world, process, isShared, sqlite };
  const reserve = engine.reserve?.bind(engine);
  const slowly = async <T>(work: () => Promise<T>): Promise<T> => {
    if (!isShared) return work();
    await process.sleep(world.latencyMs(process));
    return work().finally(() => whileRunning(user));
  };

  return {
    system: engine.system,
    schema: engine.schema,
    async read(statement, stalenessMsMax) {
      const result = await slowly(() => engine.read(statement, stalenessMsMax));
      const point = pointAfterRead(user, statement, result);
      const kind = hasWrittenIndirectly(user, statement) ? 'commit' : 'read';
      if (point !== undefined) await reach(user, { ...point, kind });
      return result;
    },
    run: (statement, kind) => slowly(() => engine.run(statement, kind)),
    begin(options) {
      const isMigration = options.kind !== undefined && options.kind !== 'exclusive';
      return slowly(async () => new FallibleSession(await engine.begin(options), user, isMigration));
    },
    reserve: reserve && (async () => withDatabaseFaults(await reserve(), world, process, sqlite)),
    schemaChanged: async () => engine.schemaChanged?.(),
    settled: () => engine.settled(),
    isReady: () => engine.isReady(),
    servers: () => engine.servers(),
    close: async () => (isShared ? undefined : engine.close()),
  };
}

/** Waits while the process is paused, and forever after its crash. */
function whileRunning({ world, process }: EngineUser): Promise<void> | undefined {
  return process.isAlive && world.nowMs >= process.pausedUntilMs ? undefined : process.sleep(0);
}

async function reach(user: EngineUser, point: FaultPoint): Promise<void> {
  await user.world.reach(user.process, point);
  await whileRunning(user);
}

/** The platform's lock of a saga's step names no table, and must not pass for the step's own statement. */
const isPlatformStatement = ({ sql, bookkeeping }: Statement): boolean =>
  bookkeeping !== undefined || sql.includes('holdfast_');

/** What the database says about an application's statement that has just run in a trial. */
function accessOf({ world, process, sqlite }: EngineUser, statement: Statement): TableAccess | undefined {
  if (!world.isExplored || world.onPoint === undefined || isPlatformStatement(statement)) return undefined;
  return sqlite?.accessOf(statement.sql) ?? world.tableAccess.get(`${process.name} ${statement.sql}`);
}

/** Whether a statement has changed rows without counting them, as one that calls a function does. */
function hasWrittenIndirectly(user: EngineUser, statement: Statement): boolean {
  if (!accessOf(user, statement)?.changed.length) return false;
  return user.sqlite?.accessOf(statement.sql).writesView ?? true;
}

/** Returns the fault point after a read, or undefined for the platform's own polling. */
function pointAfterRead(user: EngineUser, statement: Statement, { rows }: Result): FaultPoint | undefined {
  const { world } = user;
  const access = accessOf(user, statement);
  const named = isPlatformStatement(statement) ? [] : tableNamesInSql(statement.sql);
  const tables = named.length > 0 ? named : labelsOfAccess(access);
  if (tables.length === 0) return undefined;

  const detail = `${describeSqlStatement(statement)}\n${rows.length} ${rows.length === 1 ? 'row' : 'rows'}`;
  const site = world.needsSites ? applicationCallSite() : undefined;
  return { kind: 'read', phase: 'after', tables, access, detail, rows, hasRows: rows.length > 0, site };
}

class FallibleSession implements TransactionSession {
  readonly #session: TransactionSession;
  readonly #user: EngineUser;
  readonly #isMigration: boolean;
  readonly #writes: Statement[] = [];
  readonly #accesses: (TableAccess | undefined)[] = [];
  #lastRead: FaultPoint | undefined;
  #site: string | undefined;

  constructor(session: TransactionSession, user: EngineUser, isMigration: boolean) {
    this.#session = session;
    this.#user = user;
    this.#isMigration = isMigration;

    // Only a shared SQLite engine needs an explicit rollback. PostgreSQL rolls back by itself when the
    // connection closes.
    if (!user.isShared) return;
    if (user.process.isAlive) user.process.onCrash.add(this.rollback);
    else void this.rollback();
  }

  readonly rollback = (): Promise<void> => this.#end('rollback');

  async query(statement: Statement): Promise<Result> {
    const { world, isShared } = this.#user;
    await whileRunning(this.#user);
    const result = await this.#session.query(statement);
    if (heartbeat.test(statement.sql)) return result;

    const hasRows = result.rows.length > 0 || (result.numAffectedRows ?? 0n) > 0n;
    if ((hasRows && write.test(statement.sql)) || hasWrittenIndirectly(this.#user, statement)) {
      this.#accesses.push(accessOf(this.#user, statement));
      this.#writes.push(statement);
      if (world.needsSites) this.#site ??= applicationCallSite();

      // On SQLite no other write can run here.
      const written = world.isExplored && !isShared && pointAfterRead(this.#user, statement, result);
      if (written) await reach(this.#user, { ...written, isUncommitted: true });
      return result;
    }

    const point = pointAfterRead(this.#user, statement, result);
    if (point !== undefined) {
      this.#lastRead = point;
      await reach(this.#user, { ...point, isExclusive: isShared });
    }
    return result;
  }

  async commit(): Promise<void> {
    const { world, process, isShared } = this.#user;
    await whileRunning(this.#user);
    const failure = this.#writes.length > 0 ? await this.#commitWrites() : await this.#commitReads();

    if (isShared) await process.sleep(world.latencyMs(process));
    if (failure !== undefined) throw failure;
  }

  async #commitReads(): Promise<undefined> {
    await this.#end('commit');
    // Report another fault point here: the locks have been released, so the rows that were read can become
    // stale.
    if (this.#lastRead !== undefined) await reach(this.#user, { ...this.#lastRead, isRelease: true });
  }

  /** Resolves to the error of an injected fault. */
  async #commitWrites(): Promise<Error | undefined> {
    const { world, process, isShared } = this.#user;
    const access = mergeTableAccess(this.#accesses);
    const tables = [...new Set(this.#writes.flatMap(({ sql }) => writtenTablesOf(sql, access)))];
    const detail = this.#writes.map(describeSqlStatement).join('\n');
    const point = { kind: 'commit', tables, access, detail, site: this.#site } as const;
    if (!this.#isMigration && !tables.every(isPlatformTable)) world.hasApplicationWrites = true;

    const held = world.reach(process, { ...point, phase: 'before', isExclusive: isShared });
    const isForced = world.takeForcedFailure() !== undefined;
    // A forced rollback happens before the pause, so that the paused transaction holds no locks.
    if (isForced) await this.#end('rollback');
    await held;
    await whileRunning(this.#user);

    const lost = world.strikesCommit(process, tables);
    const isApplied = !isForced && (!lost || lost.random.chance(0.5));
    if (!isForced) await this.#end(isApplied ? 'commit' : 'rollback');
    if (isApplied) await reach(this.#user, { ...point, phase: 'after' });
    if (!lost && !isForced) return undefined;

    const cause = new Error('The connection was lost.');
    if (isApplied || lost?.random.chance(0.5)) return new OutcomeUnknownError(cause);
    // The transaction is known to have rolled back, so the error is transient and its callback runs again.
    return new DatabaseUnavailable(cause, { isTransient: true });
  }

  #end(how: 'commit' | 'rollback'): Promise<void> {
    this.#user.process.onCrash.delete(this.rollback);
    return this.#session[how]();
  }
}

function writtenTablesOf(sql: string, { changed }: TableAccess): readonly string[] {
  const named = writtenTableNamesInSql(sql);
  if (named.length > 0) return named;
  return changed.length > 0 ? changed : ['schema'];
}
