import { after, type Clock } from '../../../foundation/host/index.ts';
import type { BeginOptions, Result, Session, Statement } from '../engine.ts';
import { DatabaseUnavailable, OutcomeUnknown } from '../errors.ts';
import { limits } from '../limits.ts';
import { retryDeadlineMs } from '../retry.ts';
import type { Cluster } from './cluster.ts';
import type { PostgresConnection } from './connection.ts';
import { failureOf } from './errors.ts';
import type { Opening } from './query.ts';
import { epochSql, type Server } from './server.ts';

/** The advisory lock of exclusive transactions. It must not change: earlier releases take it too. */
const exclusiveLock = 4_023_985_117;
/** The advisory lock of migrations. A non-transactional migration holds it without blocking other work. */
const migrationLock = 4_023_985_118;

export async function begin(cluster: Cluster, clock: Clock, options: BeginOptions): Promise<Session> {
  const server = cluster.primary(options.accessMode === 'read only' ? 'read' : 'write');
  const epoch = server.health?.epoch;
  const connection = await server.acquire();
  const transaction = new PostgresTransaction({ cluster, clock, server, connection, epoch }, options);
  if (options.kind !== undefined) await transaction.lock(lockSql(options.kind));
  return transaction;
}

const id = 'pg_current_xact_id() AS id';

function openingOf({ isolationLevel = 'serializable', accessMode }: BeginOptions): Opening {
  const start = `BEGIN ISOLATION LEVEL ${isolationLevel}`;
  const commands = accessMode === 'read only' ? [`${start} READ ONLY`] : [start, `SELECT ${id}`];
  return { commands, completed: 0 };
}

function lockSql(kind: BeginOptions['kind']): string {
  if (kind === 'exclusive') {
    // A snapshot is taken before the statement waits for the lock. So one transaction waits, and hands the
    // lock to a second as a session lock. It is one message, which a pooler keeps on one connection.
    return `BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT pg_advisory_lock(${exclusiveLock}); ROLLBACK AND CHAIN;
      SELECT pg_advisory_xact_lock(${exclusiveLock}); SELECT pg_advisory_unlock(${exclusiveLock}), ${id}`;
  }
  const start = `BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = ${limits.migrationMsMax};
    SET LOCAL lock_timeout = ${limits.migrationLockMs}; SELECT pg_advisory_xact_lock(${migrationLock})`;
  if (kind === 'migration lock') {
    return `${start}; SET LOCAL idle_in_transaction_session_timeout = ${limits.migrationMsMax}; SELECT ${id}`;
  }
  // Waiting for the exclusive lock holds up no other statement, and keeps the place in the queue.
  return `${start}; SET LOCAL lock_timeout = 0; SELECT pg_advisory_xact_lock(${exclusiveLock});
    SET LOCAL lock_timeout = ${limits.migrationLockMs}; SELECT ${id}`;
}

interface Parts {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly server: Server;
  readonly connection: PostgresConnection;
  /** The server's epoch from before the transaction began. */
  readonly epoch: string | undefined;
}

class PostgresTransaction implements Session {
  readonly #parts: Parts;
  readonly #isWrite: boolean;
  readonly #timeoutMs: number | undefined;
  readonly #isRetried: boolean | undefined;
  /** Until the first statement is sent, the transaction has not begun on the server. */
  #opening: Opening | undefined;
  #firstStatement: Promise<unknown> | undefined;
  #beginFailure: Error | undefined;
  /** A read-only transaction has no id. */
  #id: string | undefined;
  #isBroken = false;

  constructor(parts: Parts, options: BeginOptions) {
    this.#parts = parts;
    this.#isWrite = options.accessMode !== 'read only';
    this.#timeoutMs = options.kind?.startsWith('migration') ? limits.migrationMsMax : undefined;
    this.#isRetried = options.isRetried;
    if (options.kind === undefined) this.#opening = openingOf(options);
  }

  async lock(sql: string): Promise<void> {
    const locked = this.#parts.connection.command<{ id: string }>(sql, this.#timeoutMs);
    this.#id = (await locked.catch((error: unknown) => this.#abandon(beginError(error)))).id;
  }

  async query(statement: Statement): Promise<Result> {
    const { server, connection } = this.#parts;
    try {
      if (this.#opening !== undefined) return await this.#open(this.#opening, statement);
      await this.#firstStatement;
      // Without a transaction, the statement would commit on its own.
      if (this.#beginFailure !== undefined) throw this.#beginFailure;
      return await server.query(connection, statement, {
        timeoutMs: this.#timeoutMs,
        isRetried: this.#isRetried,
      });
    } catch (error) {
      const failure = failureOf(error);
      this.#isBroken ||= failure === 'connection' || failure === 'read-only';
      throw server.translate(error, { isWrite: this.#isWrite });
    }
  }

  async commit(): Promise<void> {
    const { server, connection } = this.#parts;
    if (this.#opening !== undefined) return connection.release();
    await this.#firstStatement;
    const broken = this.#beginFailure ?? connection.failure;
    if (broken !== undefined) this.#abandon(broken);
    try {
      await connection.command('COMMIT', this.#timeoutMs);
      connection.release();
    } catch (error) {
      const failure = failureOf(error);
      const wasRolledBack = failure === 'conflict' || failure === 'statement';
      connection.release(!wasRolledBack);
      // An internal error, unlike a violated constraint, may come after the commit record.
      const isInternal = String((error as { code?: unknown }).code).startsWith('XX');
      if (wasRolledBack && !isInternal) throw server.translate(error, { isWrite: true });
      if (this.#id === undefined) return;
      const outcome = await this.#resolve(this.#id);
      if (outcome === 'aborted')
        throw new DatabaseUnavailable(error, { isTransient: failure !== 'refused' });
      if (outcome === 'unknown') throw new OutcomeUnknown(error);
    }
  }

  async rollback(): Promise<void> {
    const { connection } = this.#parts;
    if (!this.#isBroken && this.#opening === undefined) {
      await connection.command('ROLLBACK').catch(() => {
        this.#isBroken = true;
      });
    }
    connection.release(this.#isBroken);
  }

  #open(opening: Opening, statement: Statement): Promise<Result> {
    const { server, connection } = this.#parts;
    this.#opening = undefined;
    const result = server
      .query(connection, statement, { opening, isRetried: this.#isRetried })
      .catch((error: Error) => {
        if (opening.completed === opening.commands.length) throw error;
        this.#beginFailure = beginError(error) as Error;
        throw this.#beginFailure;
      })
      .finally(() => {
        this.#id = opening.value;
      });
    this.#firstStatement = result.catch(() => {});
    return result;
  }

  /** Closing the connection rolls the transaction back. */
  #abandon(error: unknown): never {
    this.#parts.connection.release(true);
    throw this.#parts.server.translate(error, { isWrite: this.#isWrite });
  }

  /** Queries the transaction's outcome after the response to its COMMIT was lost. */
  async #resolve(id: string): Promise<'committed' | 'aborted' | 'unknown'> {
    const { clock } = this.#parts;
    const endMs = retryDeadlineMs(clock);
    for (;;) {
      const status = await this.#queryStatus(id).catch(() => 'in progress' as const);
      if (status !== 'in progress') return status;
      if (clock.nowMs() + limits.backoffMsMax >= endMs) return 'unknown';
      await after(clock, limits.backoffMsMax);
    }
  }

  async #queryStatus(id: string): Promise<'committed' | 'aborted' | 'in progress' | 'unknown'> {
    const { cluster, epoch } = this.#parts;
    const connection = await cluster.primary('write').acquire();
    // In another epoch the id may belong to another transaction. The WAL message makes this statement wait
    // for synchronous replicas, as the interrupted COMMIT would have.
    const sql = `SELECT CASE WHEN ${epochSql} = $1 THEN pg_xact_status($2) END AS status,
      pg_logical_emit_message(true, 'holdfast', '')`;
    try {
      const { received } = await connection.query(
        { sql, parameters: [epoch, id] },
        { timeoutMs: limits.connectTimeoutMs },
      );
      connection.release();
      return (
        (received[0] as { status: 'committed' | 'aborted' | 'in progress' | null }).status ?? 'unknown'
      );
    } catch (error) {
      connection.release(true);
      throw error;
    }
  }
}

/** A standby refuses a serializable BEGIN as unsupported, which here means the same as read-only. */
function beginError(error: unknown): unknown {
  const isStandby = (error as { code?: unknown }).code === '0A000';
  return isStandby ? Object.assign(error as Error, { code: '25006' }) : error;
}
