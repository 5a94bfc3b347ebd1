import { must } from '../../../foundation/std/index.ts';
import type { Endpoint, VirtualProcess } from '../../virtual-node/index.ts';
import { limits } from '../limits.ts';
import type { World } from '../world.ts';
import { engineApplicationName } from './address.ts';
import { confineSql } from './confinement.ts';
import type { Lockstep } from './lockstep.ts';
import { FaultPoints } from './points.ts';
import { type ObserveBlockers, StatementRunner } from './runner.ts';
import { type Startup, sessionSql } from './startup.ts';
import { type Statement, StatementReader } from './statement.ts';
import { isTimeoutName, type TimeoutName, Timeouts, timeoutMsOf } from './timeouts.ts';
import { withRealSql } from './virtual-sql.ts';
import { fatalError, type Message, query, transactionStatus, typeOf } from './wire.ts';

/** The errors that the server would raise on real time. */
const raised = {
  statementTimeout: ['57014', 'canceling statement due to statement timeout'],
  lockTimeout: ['55P03', 'canceling statement due to lock timeout'],
  deadlock: ['40P01', 'deadlock detected'],
  blockedCommit: ['40001', 'could not serialize access due to a deferred constraint'],
} as const;

const idleTooLong = fatalError('25P03', 'terminating connection due to idle-in-transaction timeout');

/**
 * One simulated connection. A statement that would wait for a lock is issued again when another transaction
 * has ended. Timeouts and deadlock detection run on virtual time.
 */
export class Session {
  readonly database: string;
  blockedSinceMs: number | undefined;
  readonly #lockstep: Lockstep;
  readonly #world: World;
  readonly #endpoint: Endpoint;
  readonly #client: VirtualProcess;
  readonly #reader: StatementReader;
  readonly #points: FaultPoints | undefined;
  readonly #timeouts = new Timeouts();
  readonly #settings = new Map<string, string>();
  /** The first one is running, or waits for its stalled client. */
  readonly #statements: Statement[] = [];
  #runner: StatementRunner | undefined;
  #isRunning = false;
  #isListening = false;
  #isClosed = false;
  /** Counts the statements that have ended, so that a timer can tell whether it still applies. */
  #endedCount = 0;

  constructor(lockstep: Lockstep, world: World, endpoint: Endpoint, { database, settings }: Startup) {
    this.database = database;
    this.#lockstep = lockstep;
    this.#world = world;
    this.#endpoint = endpoint;
    this.#client = endpoint.peer.process;

    const hasPoints =
      world.fallible.has(this.#client) && settings.get('application_name') !== engineApplicationName;
    this.#points = hasPoints ? new FaultPoints(world, endpoint.peer) : undefined;

    const isProgram = this.#client.options.machine !== undefined;
    this.#reader = new StatementReader((sql) => (isProgram ? confineSql(sql, lockstep.isPrivate) : sql));
    for (const [name, value] of settings) {
      if (isTimeoutName(name)) this.#timeouts.set({ name, ms: timeoutMsOf(value), isLocal: false });
      else this.#settings.set(name, value);
    }

    const close = (): void => world.scheduler.after(0, () => this.close());
    endpoint.attach({ data: (bytes) => this.#receive(bytes), end: close, reset: close });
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

    if (this.#runner === undefined) return;
    await this.#lockstep.databases.release(this.#runner.backend);
    this.#lockstep.wake(this.database);
  }

  retry(): void {
    this.#later(0, () => this.#attempt());
  }

  async findBlockers(observe: ObserveBlockers): Promise<number[]> {
    return this.#runner?.findBlockers(this.#statement, observe) ?? [];
  }

  async deliverNotifications(): Promise<void> {
    if (!this.#isListening || !this.#isIdle || this.#runner === undefined) return;
    this.#endpoint.write(Buffer.concat(await this.#runner.backend.takeNotifications()));
  }

  get #statement(): Statement {
    return must(this.#statements[0], 'a statement');
  }

  /** Whether it is outside a transaction. */
  get #isIdle(): boolean {
    return this.#runner === undefined || this.#runner.backend.status === transactionStatus.idle;
  }

  #receive(bytes: Buffer): boolean {
    for (const statement of this.#reader.read(bytes)) {
      this.#statements.push(statement);
      if (this.#statements.length === 1) this.#next();
    }
    if (this.#reader.hasTerminated) this.#world.scheduler.after(0, () => this.close());
    return true;
  }

  /** Runs `work` as an event of its own, unless the current statement has ended by then. */
  #later(delayMs: number, work: () => Promise<void>): void {
    const endedCount = this.#endedCount;
    this.#world.scheduler.after(delayMs, () => {
      const isCurrent = !this.#isClosed && endedCount === this.#endedCount;
      return isCurrent ? work() : undefined;
    });
  }

  #onTimeout(name: TimeoutName, work: () => Promise<void>): void {
    const timeoutMs = this.#timeouts.get(name);
    if (timeoutMs > 0) this.#later(timeoutMs, work);
  }

  #next(): void {
    if (this.#statements.length === 0) return;
    if (this.#points === undefined) this.#begin();
    else
      this.#points.before(this.#statement, this.#isIdle, (isLost) =>
        isLost ? this.#disconnect() : this.#begin(),
      );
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

  async #connect(): Promise<StatementRunner> {
    if (this.#runner !== undefined) return this.#runner;
    const backend = await this.#lockstep.databases.acquire(this.database);
    this.#runner = new StatementRunner(backend);
    await backend.command(sessionSql(this.#settings, this.#client.random('postgres').fraction()));
    return this.#runner;
  }

  async #attempt(): Promise<void> {
    const statement = this.#statement;
    const wasIdle = this.#isIdle;
    const polls = this.#lockstep.pollsOf(this.database);
    const known = wasIdle ? polls.recall(statement) : undefined;
    if (known !== undefined) return this.#end(known);

    const runner = await this.#connect();
    const response = await runner.attempt(statement, this.#world.universe.epochMs + this.#world.nowMs);
    if (response === 'commit blocked') return this.#raise('blockedCommit');
    if (response === 'blocked') return this.#block();

    if (this.#isIdle) polls.remember(statement, response);
    const mayHaveNotified = this.#isIdle && statement.executions.some(({ command }) => !command.isPoll);
    if (mayHaveNotified) await this.#lockstep.deliverNotifications(this.database);

    // A failed transaction can only be rolled back, so nothing but the end of one releases locks.
    const mayHaveReleased = (statement.isControl && !wasIdle) || statement.sql.includes('advisory_unlock');
    if (mayHaveReleased) this.#lockstep.wake(this.database);
    return this.#end(response);
  }

  #block(): void {
    if (this.blockedSinceMs !== undefined) return;
    this.blockedSinceMs = this.#world.nowMs;

    this.#onTimeout('lock_timeout', () => this.#raise('lockTimeout'));
    this.#later(limits.deadlockMs, async () => {
      if (await this.#lockstep.isDeadlocked(this)) await this.#raise('deadlock');
    });
  }

  /** The server raises the error itself, so that its transaction is in the state that the client expects. */
  async #raise(reason: keyof typeof raised): Promise<void> {
    const [code, text] = raised[reason];
    this.#world.tell({ type: 'note', from: this.#client.name, text: `${text}: ${this.#statement.sql}` });

    const { backend } = await this.#connect();
    const raise = query(`DO $$ BEGIN RAISE '${text}' USING ERRCODE = '${code}'; END $$`);
    return this.#end(await backend.send([raise]));
  }

  #end(response: readonly Message[]): void {
    this.#endedCount += 1;
    this.#isRunning = false;
    this.blockedSinceMs = undefined;

    if (this.#isIdle) this.#timeouts.endTransaction();
    else this.#onTimeout('idle_in_transaction_session_timeout', () => this.#terminateUnlessRunning());

    const proceed = (isLost: boolean): void => (isLost ? this.#disconnect() : this.#respond(response));
    if (this.#points === undefined) this.#respond(response);
    else this.#points.after(this.#statement, response, this.#isIdle, proceed);
  }

  #respond(response: readonly Message[]): void {
    if (this.#isClosed) return;
    const { unasked } = this.#statement;
    const unaskedIndex = response.findIndex((each) => typeOf(each) === unasked);
    const asked = response.filter((_, index) => index !== unaskedIndex);
    this.#endpoint.write(Buffer.concat(asked.map(withRealSql)));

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
