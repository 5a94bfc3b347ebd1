import { type Endpoint, LeftSimulation } from '../../virtual-node/index.ts';
import { limits } from '../limits.ts';
import type { World } from '../world.ts';
import type { Backend } from './backend.ts';
import type { Lockstep } from './lockstep.ts';
import { readStatement, type Statement, type TimeoutName } from './statement.ts';
import { errorField, type Message, MessageReader, message, query, stringsOf, typeOf } from './wire.ts';

const savepoint = 'holdfast_lockstep';

/** The errors that the server would raise on real time. */
const raised = {
  statement_timeout: ['57014', 'canceling statement due to statement timeout'],
  lock_timeout: ['55P03', 'canceling statement due to lock timeout'],
  deadlock: ['40P01', 'deadlock detected'],
  commit: ['40001', 'could not serialize access due to a deferred constraint'],
} as const;

/**
 * One simulated connection. A statement that would wait for a lock is rolled back to a savepoint, and is
 * issued again when another transaction has ended. Timeouts and deadlock detection run on virtual time.
 */
export class Session {
  backend: Backend | undefined;
  blockedSinceMs: number | undefined;
  readonly #lockstep: Lockstep;
  readonly #world: World;
  readonly #endpoint: Endpoint;
  readonly #reader = new MessageReader();
  /** The queued statements. The first one is running. */
  readonly #statements: Statement[] = [];
  #partial: Message[] = [];
  #database: string | undefined;
  #isClosed = false;
  #hasSavepoint = false;
  /** Counts the statements that have ended, so that a timer can tell whether it still applies. */
  #endedCount = 0;
  readonly #timeouts: Partial<Record<TimeoutName, number>> = {};
  /** Idle services poll all the time. A read is repeated for real only after a commit. */
  readonly #reads = new Map<string, { readonly commits: number; readonly response: Message[] }>();
  #localTimeouts: Partial<Record<TimeoutName, number>> = {};

  constructor(lockstep: Lockstep, world: World, endpoint: Endpoint) {
    this.#lockstep = lockstep;
    this.#world = world;
    this.#endpoint = endpoint;
    const close = (): void => world.scheduler.after(0, () => this.close());
    endpoint.attach({ data: (bytes) => this.#receive(bytes), end: close, reset: close });
    endpoint.resume();
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#endpoint.close();
    this.#lockstep.sessions.delete(this);
    if (this.backend === undefined) return;
    await this.#lockstep.databases.release(this.backend);
    this.#lockstep.wake(this.backend.database);
  }

  retry(): void {
    this.#later(0, () => this.#attempt());
  }

  /** Runs the blocked statement so that it really waits, while `observe` looks at what it waits for. */
  async findBlockers(
    observe: (pid: number, isOver: () => boolean) => Promise<number[]>,
  ): Promise<number[]> {
    const [backend, statement] = [this.backend as Backend, this.#statements[0] as Statement];
    // Outside a transaction the session holds no lock, so it cannot be part of a deadlock.
    if (backend.status !== 'T' || statement.isControl) return [];
    let isOver = false;
    await backend.command('SET LOCAL lock_timeout = 0');
    const running = backend.send(statement.messages).finally(() => {
      isOver = true;
    });
    const [blockers] = await Promise.all([observe(backend.pid, () => isOver), running]);
    await this.#undo(statement);
    return blockers;
  }

  #receive(bytes: Buffer): boolean {
    if (this.#database === undefined) this.#greet(bytes);
    else {
      for (const each of this.#reader.read(bytes)) {
        this.#partial.push(each);
        const type = typeOf(each);
        if (type === 'H' && bytes.subarray(-5).equals(each)) {
          this.#world.scheduler.fail(
            new LeftSimulation('used a cursor of the PostgreSQL protocol', 'read the rows in pages'),
          );
        }
        if (type === 'X') this.#world.scheduler.after(0, () => this.close());
        if (type !== 'S' && type !== 'Q') continue;
        if (this.#statements.push(readStatement(this.#partial)) === 1) this.#begin();
        this.#partial = [];
      }
    }
    return true;
  }

  /** Refuses TLS, and accepts any user. */
  #greet(bytes: Buffer): void {
    if (bytes.length === 8) {
      this.#endpoint.write(Buffer.from('N'));
      return;
    }
    const given = stringsOf(bytes, 8);
    this.#database = given[given.indexOf('database') + 1] ?? '';
    const parameters = [...this.#lockstep.databases.parameters].map(([name, value]) =>
      message('S', `${name}\0${value}\0`),
    );
    const greeting = [
      message('R', Buffer.alloc(4)),
      ...parameters,
      message('K', Buffer.alloc(8)),
      message('Z', 'I'),
    ];
    this.#endpoint.write(Buffer.concat(greeting));
  }

  /** Runs `work` as an event of its own, unless the current statement has ended by then. */
  #later(delayMs: number, work: () => Promise<void>): void {
    const endedCount = this.#endedCount;
    this.#world.scheduler.after(delayMs, () =>
      this.#isClosed || endedCount !== this.#endedCount ? undefined : work(),
    );
  }

  #timeoutMs(name: TimeoutName): number {
    return this.#localTimeouts[name] ?? this.#timeouts[name] ?? 0;
  }

  #begin(): void {
    const [statement] = this.#statements;
    if (statement === undefined) return;
    for (const { name, ms, isLocal } of statement.timeouts)
      (isLocal ? this.#localTimeouts : this.#timeouts)[name] = ms;
    const timeoutMs = this.#timeoutMs('statement_timeout');
    if (timeoutMs > 0) this.#later(timeoutMs, () => this.#raise('statement_timeout'));
    this.#later(statement.sleepMs, () => this.#attempt());
  }

  async #attempt(): Promise<void> {
    const statement = this.#statements[0] as Statement;
    const known = this.#recall(statement);
    if (known !== undefined) return this.#end(known, false);
    this.backend ??= await this.#lockstep.databases.acquire(this.#database ?? '');
    const { backend } = this;
    const before = backend.status;
    const isGuarded = before === 'T' && !statement.isControl;
    const guard =
      isGuarded &&
      backend.command(`${this.#hasSavepoint ? `RELEASE ${savepoint}; ` : ''}SAVEPOINT ${savepoint}`);
    this.#hasSavepoint = isGuarded;
    const [response] = await Promise.all([backend.send(statement.messages), guard]);
    if (errorField(response, 'C') !== '55P03' || errorField(response, 'R') !== 'ProcessInterrupts') {
      this.#remember(statement, response);
      // A failed transaction can only be rolled back, so nothing but the end of one releases locks.
      return this.#end(
        response,
        statement.isControl ? before !== 'I' : statement.sql.includes('advisory_unlock'),
      );
    }
    // A commit that was blocked has already been rolled back.
    if (before === 'T' && !isGuarded) return this.#raise('commit');
    await this.#undo(statement);
    if (this.blockedSinceMs !== undefined) return;
    this.blockedSinceMs = this.#world.nowMs;
    const timeoutMs = this.#timeoutMs('lock_timeout');
    if (timeoutMs > 0) this.#later(timeoutMs, () => this.#raise('lock_timeout'));
    this.#later(limits.deadlockMs, async () => {
      if (await this.#lockstep.isDeadlocked(this)) await this.#raise('deadlock');
    });
  }

  get #commits(): number {
    return this.#lockstep.commits.get(this.#database ?? '') ?? 0;
  }

  #recall({ sql, readKey = '' }: Statement): Message[] | undefined {
    const read = this.#reads.get(readKey);
    return read?.commits === this.#commits && this.backend?.status === 'I'
      ? read.response
      : this.#lockstep.healthChecks.get(sql);
  }

  #remember({ sql, readKey }: Statement, response: Message[]): void {
    if (this.backend?.status !== 'I') return;
    if (sql.includes('pg_control_system()')) this.#lockstep.healthChecks.set(sql, response);
    else if (readKey !== undefined) this.#reads.set(readKey, { commits: this.#commits, response });
    else this.#lockstep.commits.set(this.#database ?? '', this.#commits + 1);
  }

  /** Takes back what a blocked statement has done. */
  async #undo({ names }: Statement): Promise<void> {
    const backend = this.backend as Backend;
    if (this.#hasSavepoint) await backend.command(`ROLLBACK TO ${savepoint}`);
    else if (backend.status !== 'I') await backend.command('ROLLBACK');
    if (names.length > 0)
      await backend.send([...names.map((name) => message('C', `S${name}\0`)), message('S')]);
  }

  /** The server raises the error itself, so that its transaction is in the state that the client expects. */
  async #raise(reason: keyof typeof raised): Promise<void> {
    const [code, text] = raised[reason];
    this.backend ??= await this.#lockstep.databases.acquire(this.#database ?? '');
    this.#world.tell({
      type: 'note',
      from: this.#endpoint.peer.process.name,
      text: `${text}: ${this.#statements[0]?.sql}`,
    });
    this.#end(
      await this.backend.send([query(`DO $$ BEGIN RAISE '${text}' USING ERRCODE = '${code}'; END $$`)]),
      false,
    );
  }

  #end(response: readonly Message[], mayHaveReleased: boolean): void {
    const status = this.backend?.status ?? 'I';
    this.#endedCount += 1;
    this.blockedSinceMs = undefined;
    this.#statements.shift();
    this.#endpoint.write(Buffer.concat(response));
    if (status === 'I') this.#localTimeouts = {};
    if (mayHaveReleased) this.#lockstep.wake(this.#database ?? '');
    const idleMs = status === 'I' ? 0 : this.#timeoutMs('idle_in_transaction_session_timeout');
    if (idleMs > 0)
      this.#later(idleMs, async () => (this.#statements.length === 0 ? this.#terminate() : undefined));
    this.#begin();
  }

  #terminate(): Promise<void> {
    this.#endpoint.write(
      message(
        'E',
        'SFATAL\0VFATAL\0C25P03\0Mterminating connection due to idle-in-transaction timeout\0\0',
      ),
    );
    return this.close();
  }
}
