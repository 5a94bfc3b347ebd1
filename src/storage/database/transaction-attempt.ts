import {
  type ConnectionProvider,
  Transaction as KyselyTransaction,
  type TransactionSettings,
} from 'kysely';
import { ignore } from '../../foundation/std/index.ts';
import type { Queryable } from './bookkeeping.ts';
import type { KyselyConnection } from './connection.ts';
import type { ReleaseThrottleSlot, TransactionConflictThrottle } from './contention.ts';
import type { KyselyInstanceProps } from './dialect.ts';
import { withoutDrizzleWrapper } from './drizzle.ts';
import { isTransactionConflict } from './errors.ts';
import { SqlStatementQueue } from './statement-queue.ts';

/** How the platform prepares a transaction that it hands to a handler. */
export interface TransactionHooks {
  /**
   * A key that groups the transactions that run the same code, for conflict throttling. The default is the
   * callback's source text.
   */
  readonly kind?: string;
  /** The transaction begins with its first statement, and holds no lock and no connection until then. */
  readonly isLazy?: boolean;
  /** Runs when the transaction has begun, before any other statement. */
  first?(tx: Queryable): Promise<void>;
  /**
   * Runs while the transaction waits for a connection. The transaction continues once this hook has finished
   * and the connection is available.
   */
  whileWaiting?(connected: Promise<void>): Promise<void>;
}

interface AttemptOptions extends TransactionHooks {
  readonly props: KyselyInstanceProps;
  readonly settings: TransactionSettings;
  /**
   * Throttles transactions that conflict with each other. Undefined for a transaction that cannot be aborted
   * by a conflict with a later transaction.
   */
  readonly contention: TransactionConflictThrottle | undefined;
  kindOf(): string;
  retry<T>(attempt: () => Promise<T>): Promise<T>;
}

/** One run of a transaction's callback, from BEGIN to COMMIT or ROLLBACK. */
export class TransactionAttempt<Tables> {
  readonly #options: AttemptOptions;
  #begun: Promise<KyselyConnection> | undefined;
  #endTurn: ReleaseThrottleSlot | undefined;

  constructor(options: AttemptOptions) {
    this.#options = options;
  }

  async run<T>(work: (tx: KyselyTransaction<Tables>) => Promise<T>): Promise<T> {
    try {
      const value = await this.#run(work);
      this.#endTurn?.('other');
      return value;
    } catch (error) {
      this.#endTurn?.(isTransactionConflict(error) ? 'conflict' : 'other');
      throw error;
    }
  }

  async #run<T>(work: (tx: KyselyTransaction<Tables>) => Promise<T>): Promise<T> {
    const { isLazy, retry } = this.#options;
    if (!isLazy) this.#begun = this.#begin();

    // A failure to begin is retried here, which spares repeating what the callback has done so far.
    const beginLate = (): Promise<KyselyConnection> => (this.#begun ??= retry(() => this.#begin()));
    const queue = new SqlStatementQueue((await this.#begun) ?? beginLate);

    try {
      const value = await work(this.#transactionOn(queue));
      await queue.close('commit');
      await (await this.#begun)?.commit();
      return value;
    } catch (error) {
      await queue.close('rollback');
      const connection = await this.#begun;
      await connection?.rollback();

      // Prefer the transient failure, because the callback may have wrapped a transaction conflict in another
      // error or converted it to an application-level rejection.
      throw connection?.transientFailure ?? withoutDrizzleWrapper(error);
    }
  }

  async #begin(): Promise<KyselyConnection> {
    const { props, first, whileWaiting } = this.#options;
    const connection = props.connect();
    const connected = this.#connect(connection);

    try {
      await whileWaiting?.(connected);
      await connected;
      await first?.(this.#transactionOn(new SqlStatementQueue(connection)));
      return connection;
    } catch (error) {
      await connected.catch(ignore);
      await connection.rollback();
      throw error;
    }
  }

  async #connect(connection: KyselyConnection): Promise<void> {
    const { settings, contention, kindOf } = this.#options;
    const begin = (): Promise<void> => connection.begin({ ...settings, isRetried: true });
    if (contention === undefined || this.#endTurn !== undefined) return begin();

    const wasThrottled = contention.isThrottled(kindOf);
    this.#endTurn = await contention.takeTurn(kindOf);
    await begin();
    if (wasThrottled || !contention.isThrottled(kindOf)) return;

    // Conflict throttling started while this transaction was waiting for its connection, so it rolls back and
    // joins the throttle's queue like later transactions.
    await connection.rollback();
    this.#endTurn('other');
    this.#endTurn = await contention.takeTurn(kindOf);
    await begin();
  }

  #transactionOn(provider: ConnectionProvider): KyselyTransaction<Tables> {
    const { config, dialect, driver, executor } = this.#options.props;
    return new KyselyTransaction({
      config,
      dialect,
      driver,
      executor: executor.withConnectionProvider(provider),
    });
  }
}
