import {
  type ConnectionProvider,
  Transaction as KyselyTransaction,
  type TransactionSettings,
} from 'kysely';
import { ignore } from '../../foundation/std/index.ts';
import type { Queryable } from './bookkeeping.ts';
import type { KyselyConnection } from './connection.ts';
import type { EndThrottleTurn } from './contention.ts';
import type { KyselyInstanceProps } from './dialect.ts';
import { withoutDrizzleWrapper } from './drizzle.ts';
import { explainQueryOutsideTransaction } from './errors.ts';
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
  /** Reports that a statement, an event or a job of the transaction has failed, even if that was caught. */
  onFailedWrite?(): void;
}

interface AttemptOptions extends TransactionHooks {
  readonly props: KyselyInstanceProps;
  readonly settings: TransactionSettings;
  /** Waits in the conflict throttle. It is set only after an earlier attempt has lost a conflict. */
  readonly takeTurn: (() => Promise<EndThrottleTurn> | undefined) | undefined;
  retry<T>(attempt: () => Promise<T>): Promise<T>;
}

/** One run of a transaction's callback, from BEGIN to COMMIT or ROLLBACK. */
export class TransactionAttempt<Tables> {
  readonly #options: AttemptOptions;
  #begun: Promise<KyselyConnection> | undefined;
  #endTurn: EndThrottleTurn | undefined;

  constructor(options: AttemptOptions) {
    this.#options = options;
  }

  async run<T>(work: (tx: KyselyTransaction<Tables>) => Promise<T>): Promise<T> {
    try {
      return await this.#run(work);
    } finally {
      this.#endTurn?.();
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
      if (connection !== undefined) explainQueryOutsideTransaction(error);
      if (connection?.hasFailed) this.#options.onFailedWrite?.();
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
    const { settings, takeTurn } = this.#options;
    if (takeTurn !== undefined) this.#endTurn ??= await takeTurn();
    await connection.begin({ ...settings, isRetried: true });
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
