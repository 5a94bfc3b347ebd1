import type { CompiledQuery } from 'kysely';
import { after, type Clock, type Timer } from '../../../foundation/host/index.ts';
import type { AnyTables, Database } from '../../../storage/database/index.ts';
import { limits } from '../limits.ts';

type Apply = (user: string, untilMs: number) => void;

/** Stores revocations outside the gateway, so that its other instances see them and they survive restarts. */
export interface RevocationStore {
  add(user: string, untilMs: number): Promise<void>;
  /**
   * Passes all stored revocations to `apply`, and resolves once they could be read. Revocations that are
   * added later are passed to `apply` too.
   */
  follow(apply: Apply): Promise<void>;
  /** Rejects if the gateway must not start with this store. An outage does not make it reject. */
  check?(): Promise<void>;
}

/** A database that is opened on first use. */
export interface RevocationDatabase {
  open(): Promise<Database<AnyTables>>;
  /** Logs a failure of background work. */
  report(status: string, error: unknown): void;
}

export interface RevocationStoreOptions {
  readonly database: RevocationDatabase;
  readonly table: string;
  readonly clock: Clock;
  readonly pollMs: number;
  /** How long `add` waits after its commit, so that the other readers have the revocation by then. */
  readonly settleMs?: number;
}

interface Row {
  readonly number: number;
  readonly user_id: string;
  readonly until_ms: number;
}

/** Stores revocations in a table, where every gateway finds them, including one that starts later. */
export class DatabaseRevocationStore implements RevocationStore {
  readonly #options: RevocationStoreOptions;
  #lastNumber = 0;
  /** The polled query. It is compiled again only when `#lastNumber` changes. */
  #selectNew: CompiledQuery<Row> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: RevocationStoreOptions) {
    this.#options = options;
  }

  follow(apply: Apply): Promise<void> {
    return new Promise((onRead) => void this.#poll(apply, onRead));
  }

  async add(user: string, untilMs: number): Promise<void> {
    const { table, clock, settleMs } = this.#options;
    const database = await this.#options.database.open();
    const revocation = { user_id: user, until_ms: Math.ceil(untilMs) };

    // Sequence numbers are assigned under a lock, so they commit in order and a reader misses none.
    await database.exclusively(async (tx) => {
      const numbers = tx.selectFrom(table).select('number').limit(1);
      // An issuer tells every gateway, and repetitions must not push older revocations out of the table.
      const covering = numbers.where('user_id', '=', user).where('until_ms', '>=', revocation.until_ms);
      if ((await covering.executeTakeFirst()) !== undefined) return;

      const number = ((await numbers.orderBy('number', 'desc').executeTakeFirst())?.number ?? 0) + 1;
      await tx
        .insertInto(table)
        .values({ number, ...revocation })
        .execute();
      await tx
        .deleteFrom(table)
        .where('number', '<=', number - limits.revocationsKept)
        .execute();
    });
    if (settleMs !== undefined) await after(clock, settleMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #poll(apply: Apply, onRead: () => void): Promise<void> {
    const { database, clock, pollMs } = this.#options;
    await this.#read(apply).then(onRead, (error: unknown) => {
      if (!this.#isClosed) database.report('revocations not read', error);
    });
    if (!this.#isClosed) this.#timer = clock.setTimer(pollMs, () => void this.#poll(apply, onRead));
  }

  async #read(apply: Apply): Promise<void> {
    const database = await this.#options.database.open();
    this.#selectNew ??= database
      .selectFrom(this.#options.table)
      .selectAll()
      .where('number', '>=', this.#lastNumber)
      .orderBy('number')
      .$castTo<Row>()
      .compile();
    const { rows } = await database.executeQuery(this.#selectNew);

    for (const { number, user_id, until_ms } of rows) {
      if (number > this.#lastNumber) apply(user_id, until_ms);
    }
    // If even the last known row is gone, the database was restored, and is read from its start.
    const lastNumber = rows.at(-1)?.number ?? 0;
    if (lastNumber !== this.#lastNumber) this.#selectNew = undefined;
    this.#lastNumber = lastNumber;
  }
}
