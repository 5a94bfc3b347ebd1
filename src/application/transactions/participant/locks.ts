import type { Kysely } from 'kysely';
import { after, type Clock } from '../../../foundation/host/index.ts';
import { doublingMs, HoldfastError } from '../../../foundation/std/index.ts';
import {
  type AnyTables,
  bookkeeping,
  type Database,
  type Transaction,
} from '../../../storage/database/index.ts';
import { transactionApiMisuseError } from '../errors.ts';
import { limits } from '../limits.ts';
import { transactionWaitDeadlineMs } from '../timing.ts';
import type { HeldLocks } from '../wire.ts';

/**
 * Keeps a service's reads and writes from seeing a two-phase commit that only some participants have applied.
 */
export interface Guard<Tables = AnyTables> {
  /**
   * Waits for the outcome of every transaction that has locked one of the keys. Call it before reading, also
   * from a cache. Like `read` and `write` it rejects with `unavailable` at the request's deadline.
   */
  wait(keys: readonly string[]): Promise<void>;
  /**
   * Runs a read whose keys are known only from its result. The read is repeated if any of those keys was
   * locked when it began.
   */
  read<T>(read: () => Promise<T>, keysOf: (result: T) => readonly string[]): Promise<T>;
  /** Runs a serializable transaction while none of the keys is locked. */
  write<T>(keys: readonly string[], work: (tx: Transaction<Tables>) => Promise<T>): Promise<T>;
  /** Rejects if a key is locked. Inside `write` or a local step, the transaction is then repeated later. */
  check(tx: Transaction<Tables>, keys: readonly string[]): Promise<void>;
}

interface Lock {
  readonly key: string;
  readonly id: string;
}

interface Holder {
  readonly id: string;
  readonly step: string;
}

class Locked extends HoldfastError {
  readonly locks: readonly Lock[];

  constructor(locks: readonly Lock[]) {
    const text = 'The data is locked by a transaction in progress: try again in a moment.';
    super('unavailable', text, { retryAfterMs: 1_000, mayHaveExecuted: false });
    this.locks = locks;
  }
}

/**
 * A commit is decided only after every participant has stored its locks, and they are removed only after the
 * change is applied. So a read that first finds no lock sees every change that any client has already seen.
 */
export class ParticipantLocks implements Guard {
  readonly #database: Database<AnyTables>;
  readonly #plain: Kysely<AnyTables>;
  /**
   * Locks are read from a replica to reduce the load on the primary. Such a read sees every lock that was
   * committed before it began.
   */
  readonly #reader: Kysely<AnyTables>;
  readonly #clock: Clock;
  readonly #table: string;

  constructor(database: Database<AnyTables>, clock: Clock, table: string) {
    this.#database = database;
    this.#plain = bookkeeping(database);
    this.#reader = bookkeeping(database.replica());
    this.#clock = clock;
    this.#table = table;
  }

  async wait(keys: readonly string[]): Promise<void> {
    await this.#waitForRelease(await this.#find(this.#reader, keys), this.#endMs());
  }

  async read<T>(read: () => Promise<T>, keysOf: (result: T) => readonly string[]): Promise<T> {
    // The locks are read before the data, because a lock that is released during the read would otherwise be
    // missed.
    let held = (await this.#reader.selectFrom(this.#table).select(['key', 'id']).execute()) as Lock[];
    const endMs = this.#endMs();

    for (;;) {
      const result = await read();
      const keys = new Set(held.length === 0 ? [] : keysOf(result));
      const blocking = held.filter(({ key }) => keys.has(key));
      if (blocking.length === 0) return result;

      await this.#waitForRelease(blocking, endMs);
      held = held.filter(({ key }) => !keys.has(key));
    }
  }

  async write<T>(keys: readonly string[], work: (tx: Transaction<AnyTables>) => Promise<T>): Promise<T> {
    const endMs = this.#endMs();

    for (;;) {
      try {
        return await this.#database.transaction().execute(async (tx) => {
          await this.check(tx, keys);
          return work(tx);
        });
      } catch (error) {
        if (!(error instanceof Locked)) throw error;
        await this.#waitForRelease(error.locks, endMs);
      }
    }
  }

  async check(tx: Transaction<AnyTables>, keys: readonly string[]): Promise<void> {
    const locks = await this.#find(bookkeeping(tx), keys);
    if (locks.length > 0) throw new Locked(locks);
  }

  /** The transaction must be serializable, and must have checked the keys. */
  async acquire(tx: Transaction<AnyTables>, keys: readonly string[], { id, step }: Holder): Promise<void> {
    if (keys.length === 0) return;
    if (keys.length > limits.keysMax || keys.some(({ length }) => length > limits.keyLengthMax)) {
      throw transactionApiMisuseError(
        `A step may lock ${limits.keysMax} keys of ${limits.keyLengthMax} characters each.`,
      );
    }

    const since = Math.floor(this.#clock.wallMs());
    const rows = [...new Set(keys)].map((key) => ({ key, id, step, since }));
    await bookkeeping(tx).insertInto(this.#table).values(rows).execute();
  }

  async release({ id, step }: Holder, tx: Kysely<AnyTables> = this.#plain): Promise<void> {
    await bookkeeping(tx).deleteFrom(this.#table).where('id', '=', id).where('step', '=', step).execute();
  }

  /** Lists the transactions that hold locks, oldest first. */
  async list(id?: string): Promise<HeldLocks[]> {
    const all = this.#plain.selectFrom(this.#table);
    const rows = await (id === undefined ? all : all.where('id', '=', id))
      .select(({ fn }) => ['id', 'step', fn.countAll().as('count'), fn.min('since').as('oldest')])
      .groupBy(['id', 'step'])
      .orderBy('oldest')
      .limit(limits.listLengthMax)
      .execute();
    return rows.map(({ id, step, count, oldest }) => ({
      id,
      step,
      keyCount: Number(count),
      sinceMs: Number(oldest),
    }));
  }

  /** How long the oldest lock has been held; 0 if there is none. */
  async oldestAgeMs(): Promise<number> {
    const oldest = this.#plain.selectFrom(this.#table).select('since').orderBy('since').limit(1);
    const row = await oldest.executeTakeFirst();
    return row === undefined ? 0 : Math.max(0, this.#clock.wallMs() - row.since);
  }

  async #find(executor: Kysely<AnyTables>, keys: readonly string[]): Promise<Lock[]> {
    if (!Array.isArray(keys) || keys.some((key) => typeof key !== 'string')) {
      throw transactionApiMisuseError('Keys must be a list of strings, such as ["user:7"].');
    }

    const locks: Lock[] = [];
    for (let at = 0; at < keys.length; at += limits.keysMax) {
      const some = keys.slice(at, at + limits.keysMax);
      const select = executor.selectFrom(this.#table).select(['key', 'id']).where('key', 'in', some);
      locks.push(...((await select.execute()) as Lock[]));
    }
    return locks;
  }

  /**
   * Waits only for the current holders of these locks, so that a stream of later transactions cannot starve a
   * reader.
   */
  async #waitForRelease(locks: readonly Lock[], endMs: number): Promise<void> {
    const holders = new Set(locks.map(({ id }) => id));
    let held = locks;

    for (let polls = 0; held.length > 0; polls++) {
      const pauseMs = doublingMs(2, polls, limits.lockPollMsMax);
      if (this.#clock.nowMs() + pauseMs >= endMs) throw new Locked(held);
      await after(this.#clock, pauseMs);

      const keys = held.map(({ key }) => key);
      const found = await this.#find(this.#plain, keys);
      held = found.filter(({ id }) => holders.has(id));
    }
  }

  #endMs(): number {
    return transactionWaitDeadlineMs(this.#clock, limits.lockWaitMs);
  }
}
