import { must } from '../../../../foundation/std/index.ts';
import type { VirtualEndpoint, VirtualProcess } from '../../../virtual-node/index.ts';
import { limits } from '../../primitives/limits.ts';
import { mergeTableAccess } from '../../primitives/points.ts';
import type {
  AdvisoryLock,
  DatabaseConnection,
  OpenTransaction,
  SimulationRunContext,
} from '../../world/world.ts';
import { enginePostgresApplicationName } from './address.ts';
import { SessionAdvisoryLocks } from './advisory-locks.ts';
import { sandboxSqlStatement } from './confinement.ts';
import type { LockstepPostgres } from './lockstep.ts';
import { FaultPointReporter } from './points.ts';
import type { PlainLocks } from './read-locks.ts';
import { type FindBlockingBackends, PostgresStatementRunner } from './runner.ts';
import { type StartupMessage, sessionSetupSql } from './startup.ts';
import { PostgresStatementReader, type PostgresWireStatement } from './statement.ts';
import { extractTableAccess, withReadProbe } from './table-access.ts';
import {
  isPostgresTimeoutName,
  PostgresSessionTimeouts,
  type PostgresTimeoutName,
  parsePostgresTimeoutMs,
} from './timeouts.ts';
import { undoSqlVirtualization } from './virtual-sql.ts';
import {
  encodePostgresFatalError,
  encodeQueryMessage,
  type PostgresMessage,
  postgresErrorField,
  postgresMessageTypeOf,
  transactionStatus,
} from './wire.ts';

/** The SQLSTATE and message of each error that a real server would raise after waiting in real time. */
const waitErrors = {
  statementTimeout: ['57014', 'canceling statement due to statement timeout'],
  lockTimeout: ['55P03', 'canceling statement due to lock timeout'],
  deadlock: ['40P01', 'deadlock detected'],
  blockedCommit: ['40001', 'could not serialize access due to a deferred constraint'],
} as const;

const idleTooLong = encodePostgresFatalError(
  '25P03',
  'terminating connection due to idle-in-transaction timeout',
);

/**
 * One simulated connection. A statement that would wait for a lock is issued again when another transaction
 * has ended. Timeouts and deadlock detection run on virtual time.
 */
export class PostgresSession implements DatabaseConnection {
  readonly database: string;
  readonly client: VirtualProcess;
  blockedSinceMs: number | undefined;
  transaction: OpenTransaction | undefined;
  readonly #lockstep: LockstepPostgres;
  readonly #world: SimulationRunContext;
  readonly #endpoint: VirtualEndpoint;
  readonly #reader: PostgresStatementReader;
  readonly #points: FaultPointReporter | undefined;
  readonly #advisoryLocks: SessionAdvisoryLocks;
  readonly #timeouts = new PostgresSessionTimeouts();
  readonly #settings = new Map<string, string>();
  /** The client's unanswered statements. The first is running, or is paused by a fault in its client. */
  readonly #statements: PostgresWireStatement[] = [];
  readonly #changedTables = new Set<string>();
  #runner: PostgresStatementRunner | undefined;
  /** What the open transaction has locked so far. */
  #locks: PlainLocks = [];
  #isRunning = false;
  #isListening = false;
  #isClosed = false;
  /**
   * Counts the statements that have ended, so that a timer can tell whether its statement is still the
   * current one.
   */
  #endedCount = 0;
  #respondedMs = 0;

  constructor(
    lockstep: LockstepPostgres,
    world: SimulationRunContext,
    endpoint: VirtualEndpoint,
    { database, settings }: StartupMessage,
  ) {
    this.database = database;
    this.#lockstep = lockstep;
    this.#world = world;
    this.#endpoint = endpoint;
    this.client = endpoint.peer.process;
    this.#advisoryLocks = new SessionAdvisoryLocks(this.client);

    const isHoldfastEngine = settings.get('application_name') === enginePostgresApplicationName;
    const hasPoints = world.fallible.has(this.client) && !isHoldfastEngine;
    this.#points = hasPoints
      ? new FaultPointReporter(world, endpoint.peer, lockstep.databases.writingFunctions)
      : undefined;

    const isProgram = this.client.options.machine !== undefined;
    this.#reader = new PostgresStatementReader((sql) =>
      isProgram ? sandboxSqlStatement(sql, lockstep.isPrivate) : sql,
    );

    for (const [name, value] of settings) {
      if (isPostgresTimeoutName(name))
        this.#timeouts.set({ name, ms: parsePostgresTimeoutMs(value), isLocal: false });
      else this.#settings.set(name, value);
    }

    world.connections.add(this);
    const close = (): void => world.scheduler.after(0, () => this.close());
    endpoint.attach({ data: (bytes) => this.#receive(bytes), end: close, reset: close });
  }

  /** Whether its blocked statements keep the locks that they have taken so far, as on a real server. */
  get keepsLocks(): boolean {
    return this.#world.isExplored;
  }

  get idleInTransactionMs(): number | undefined {
    const isWaitingForClient = !this.#isIdle && this.#statements.length === 0;
    return isWaitingForClient ? this.#world.nowMs - this.#respondedMs : undefined;
  }

  get advisoryLocks(): readonly AdvisoryLock[] {
    return this.#advisoryLocks.held;
  }

  /** The process id of its real connection. */
  get pid(): number | undefined {
    return this.#runner?.backend.pid;
  }

  async close(how: 'end' | 'reset' = 'end'): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#endpoint.close(how);
    this.#lockstep.sessions.delete(this);
    this.#world.connections.delete(this);

    if (this.#runner === undefined) return;
    await this.#lockstep.databases.release(this.#runner.backend);
    this.#lockstep.wake(this.database);
  }

  retry(): void {
    this.#later(0, () => this.#attempt());
  }

  async findBlockers(observe: FindBlockingBackends): Promise<number[]> {
    if (this.#isIdle && !this.keepsLocks) return [];
    return this.#runner?.findBlockers(this.#statement, observe) ?? [];
  }

  async deliverNotifications(): Promise<void> {
    const receivesNotifications = this.#isListening && this.#isIdle;
    if (!receivesNotifications || this.#runner === undefined) return;

    const notifications = await this.#runner.backend.takeNotifications();
    this.#endpoint.write(Buffer.concat(notifications));
  }

  get #statement(): PostgresWireStatement {
    return must(this.#statements[0], 'a statement');
  }

  /** Whether the session is outside a transaction. */
  get #isIdle(): boolean {
    return this.#runner === undefined || this.#runner.backend.status === transactionStatus.idle;
  }

  get #isObserved(): boolean {
    return this.#world.isExplored && this.#world.fallible.has(this.client);
  }

  #receive(bytes: Buffer): boolean {
    for (const statement of this.#reader.read(bytes)) {
      this.#statements.push(statement);
      const isOnlyStatement = this.#statements.length === 1;
      if (isOnlyStatement) this.#next();
    }

    if (this.#reader.hasTerminated) this.#world.scheduler.after(0, () => this.close());
    return true;
  }

  /**
   * Schedules `work` as a separate simulation event. It is skipped if the current statement has ended by
   * then.
   */
  #later(delayMs: number, work: () => Promise<void>): void {
    const endedCount = this.#endedCount;
    this.#world.scheduler.after(delayMs, () => {
      const isCurrent = !this.#isClosed && endedCount === this.#endedCount;
      return isCurrent ? work() : undefined;
    });
  }

  #onTimeout(name: PostgresTimeoutName, work: () => Promise<void>): void {
    const timeoutMs = this.#timeouts.get(name);
    if (timeoutMs > 0) this.#later(timeoutMs, work);
  }

  #next(): void {
    if (this.#statements.length === 0) return;

    if (this.#points === undefined) {
      this.#begin();
      return;
    }

    const gate = this.#isIdle ? this.#world.beforeStatement?.(this) : undefined;
    if (gate !== undefined) {
      void gate.then(() => this.#later(0, async () => this.#next()));
      return;
    }

    this.#points.before(this.#statement, this.#isIdle, (isConnectionLost) => {
      if (isConnectionLost) this.#disconnect();
      else this.#begin();
    });
  }

  #begin(): void {
    this.#isRunning = true;

    let sleepMs = 0;
    for (const { command } of this.#statement.executions) {
      for (const change of command.timeouts) this.#timeouts.set(change);
      this.#isListening ||= command.listens;
      sleepMs += command.sleepMs;
    }

    this.#onTimeout('statement_timeout', () => this.#raise('statementTimeout'));
    this.#later(sleepMs, () => this.#attempt());
  }

  async #connect(): Promise<PostgresStatementRunner> {
    if (this.#runner !== undefined) return this.#runner;

    const backend = await this.#lockstep.databases.acquire(this.database);
    this.#runner = new PostgresStatementRunner(backend);

    const seed = this.client.random('postgres').fraction();
    await backend.command(sessionSetupSql(this.#settings, seed));
    return this.#runner;
  }

  async #attempt(): Promise<void> {
    const statement = this.#statement;
    const wasIdle = this.#isIdle;

    const polls = this.#lockstep.pollsOf(this.database);
    const cached = wasIdle ? polls.recall(statement) : undefined;
    if (cached !== undefined) return this.#end(cached);

    const runner = await this.#connect();
    const wallMs = this.#world.universe.epochMs + this.#world.nowMs;
    const isObserved = this.#isObserved;
    const readLocks = this.#lockstep.readLocksOf(this.database);
    const knownLocks = isObserved ? readLocks.recall(statement, this.#locks) : undefined;
    // A plain read of tables that its transaction has already locked cannot wait, so it needs no savepoint.
    const mayWait = knownLocks === undefined || knownLocks.length !== this.#locks?.length;
    const attempt = () => {
      if (!mayWait) return runner.backend.send(statement.messages);
      if (knownLocks !== undefined) return runner.attempt(statement, undefined);
      return runner.attempt(isObserved ? withReadProbe(statement) : statement, wallMs);
    };

    const mayUnlock = statement.sql.includes('advisory_unlock');
    const mayCloseCycle = isObserved && mayWait && !wasIdle && !statement.isControl && !mayUnlock;
    const response = await (mayCloseCycle ? this.#lockstep.whileOthersWait(this, attempt) : attempt());
    if (response === 'commit blocked') return this.#raise('blockedCommit');
    if (response === 'blocked') return this.#block();

    if (this.#isIdle) polls.remember(statement, response);

    if (isObserved && this.#points !== undefined) this.#advisoryLocks.noteStatement(statement);
    if (this.#isIdle && this.#advisoryLocks.mayHaveChanged) {
      const keys = await this.#lockstep.databases.advisoryLockKeysOf(runner.backend.pid);
      for (const lock of this.#advisoryLocks.update(keys)) this.#world.onAdvisoryLock?.(lock);
    }

    const mayHaveNotified = this.#isIdle && statement.executions.some(({ command }) => !command.isPoll);
    if (mayHaveNotified) await this.#lockstep.deliverNotifications(this.database);

    // Locks are released by a commit, a rollback or an advisory unlock. A failed statement needs no special
    // handling, because a rollback has to follow it.
    const mayHaveEndedTransaction = statement.isControl && !wasIdle;
    if (mayHaveEndedTransaction || mayUnlock) this.#lockstep.wake(this.database);

    const hasFailed = postgresErrorField(response, 'code') !== undefined;
    return this.#end(response, hasFailed ? undefined : knownLocks);
  }

  #block(): void {
    if (this.blockedSinceMs !== undefined) return;
    this.blockedSinceMs = this.#world.nowMs;

    this.#onTimeout('lock_timeout', () => this.#raise('lockTimeout'));
    this.#later(limits.deadlockMs, async () => {
      if (await this.#lockstep.isDeadlocked(this)) await this.#raise('deadlock');
    });
  }

  /** Makes the real server raise the error, so that its transaction is aborted as the client expects. */
  async #raise(reason: keyof typeof waitErrors): Promise<void> {
    const [code, text] = waitErrors[reason];
    this.#world.tell({ type: 'note', from: this.client.name, text: `${text}: ${this.#statement.sql}` });

    const { backend } = await this.#connect();
    const raise = encodeQueryMessage(`DO $$ BEGIN RAISE '${text}' USING ERRCODE = '${code}'; END $$`);
    const response = await backend.send([raise]);
    // Others may have waited for the locks that this statement took before it was blocked.
    if (this.#world.isExplored) this.#lockstep.wake(this.database);
    return this.#end(response);
  }

  #noteOpenTransaction(): void {
    const site = this.#points?.siteOf(this.#statement.executions);
    this.transaction ??= { beganMs: this.#world.nowMs, beginSite: site, firstSite: site };
    this.transaction.firstSite ??= site;
  }

  #end(messages: readonly PostgresMessage[], knownLocks?: PlainLocks): void {
    const { response, access: reported, locks = knownLocks } = extractTableAccess(messages);
    const mayReadAnything = this.#statement.executions.some(({ command }) => command.isProcedural);
    const access = { ...reported, read: locks ?? reported.read, mayReadAnything };

    if (this.#isObserved)
      this.#lockstep.readLocksOf(this.database).remember(this.#statement, this.#locks, locks);
    this.#locks = this.#isIdle ? [] : locks;
    if (this.#isIdle) this.transaction = undefined;
    else this.#noteOpenTransaction();

    // Changes are noted again until their transaction has ended, because others see them only then.
    for (const table of access.changed) this.#changedTables.add(table);
    this.#lockstep.databases.noteChanged(this.#changedTables);
    if (this.#isIdle) this.#changedTables.clear();

    const { isExplored, tableAccess } = this.#world;
    for (const { command } of isExplored ? this.#statement.executions : [])
      tableAccess.set(`${this.client.name} ${command.sql}`, access);

    this.#endedCount += 1;
    this.#isRunning = false;
    this.blockedSinceMs = undefined;

    if (this.#isIdle) this.#timeouts.endTransaction();
    else this.#onTimeout('idle_in_transaction_session_timeout', () => this.#terminateUnlessRunning());

    if (this.#points === undefined) {
      this.#respond(response);
      return;
    }

    // A seed must run alike whether or not an earlier exploration has left its triggers on the tables.
    const observed = isExplored ? access : mergeTableAccess([]);
    this.#points.after(this.#statement, response, observed, this.#isIdle, (isConnectionLost) => {
      if (isConnectionLost) this.#disconnect();
      else this.#respond(response);
    });
  }

  #respond(response: readonly PostgresMessage[]): void {
    if (this.#isClosed) return;

    const { hiddenResponseType } = this.#statement;
    const hiddenIndex = response.findIndex((each) => postgresMessageTypeOf(each) === hiddenResponseType);
    const visible = response.filter((_, index) => index !== hiddenIndex);
    this.#endpoint.write(Buffer.concat(visible.map(undoSqlVirtualization)));

    this.#respondedMs = this.#world.nowMs;
    this.#statements.shift();
    this.#next();
  }

  async #terminateUnlessRunning(): Promise<void> {
    if (this.#isRunning) return;
    this.#endpoint.write(idleTooLong);
    await this.close();
  }

  #disconnect(): void {
    this.#later(0, () => this.close('reset'));
  }
}
