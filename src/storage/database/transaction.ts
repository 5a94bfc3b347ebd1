import {
  type AccessMode,
  type ControlledTransaction,
  ControlledTransactionBuilder,
  type IsolationLevel,
  type Transaction as KyselyTransaction,
  TransactionBuilder,
  type TransactionSettings,
  validateTransactionSettings,
} from 'kysely';
import type { HandedOver, Schema } from '../../foundation/schema/index.ts';
import { HoldfastError, throwIfFailure } from '../../foundation/std/index.ts';
import type { Queryable } from './bookkeeping.ts';
import type { TransactionConflictThrottle } from './contention.ts';
import type { KyselyInstanceProps } from './dialect.ts';
import { type JobTable, jobMethodsOf, type TransactionalJobs } from './enqueuer.ts';
import { isTransactionConflict } from './errors.ts';
import { throwIfAttemptSuperseded } from './replaced-attempt.ts';
import { TransactionAttempt, type TransactionHooks } from './transaction-attempt.ts';

interface Publishable<Payload = unknown> {
  readonly name: string;
  readonly payload: Schema<Payload, unknown>;
}

interface Publisher {
  /** Publishes an event of `holdfast/events` for each payload, if and when the transaction commits. */
  publish<Payload>(
    event: Publishable<Payload>,
    ...payloads: readonly NoInfer<HandedOver<Payload>>[]
  ): Promise<void>;
}

/**
 * A Kysely transaction that can also publish events and enqueue jobs.
 *
 * @example
 * async function place(tx: Transaction<Tables>, order: Order) {
 *   await tx.insertInto('orders').values(order).execute();
 *   await tx.publish(OrderPaid, order);
 * }
 */
export type Transaction<Tables> = KyselyTransaction<Tables> & Publisher & TransactionalJobs;

/** @internal Stores published events. `holdfast/events` implements it. */
export interface Outbox {
  add(tx: Queryable, event: Publishable, payloads: readonly unknown[]): Promise<void>;
  /** Called when a transaction that published events has committed, or may have committed. */
  committed(): void;
}

export const unconfiguredOutbox: Outbox = {
  async add(_tx, { name }) {
    throw new HoldfastError(
      'internal',
      `The service cannot publish ${name}: list it in its "publishes". ` +
        'Events cannot be published until "start" has returned.',
    );
  },
  committed() {},
};

/** State shared by the transactions of one database. */
export interface TransactionDependencies {
  outbox: Outbox;
  jobs: JobTable;
  /** Undefined on SQLite, which has one writer at a time. */
  readonly contention: TransactionConflictThrottle | undefined;
  retry<T>(attempt: () => Promise<T>): Promise<T>;
}

/** What a transaction has published or enqueued. A call that is not awaited still counts. */
interface Writes {
  last?: Promise<unknown>;
  readonly onCommit: (() => void)[];
  readonly onFailure?: (() => void) | undefined;
}

function extend<Tx extends Queryable>(
  tx: Tx,
  parts: TransactionDependencies,
  writes: Writes,
): Tx & Publisher & TransactionalJobs {
  const inOrder = <T>(write: () => Promise<T>): Promise<T> => {
    // Chained, because validation is asynchronous and must not reorder the calls.
    const written = Promise.resolve(writes.last).then(() => {
      throwIfAttemptSuperseded();
      return write();
    });
    written.catch(() => writes.onFailure?.());
    writes.last = written;
    return written;
  };
  const publish: Publisher['publish'] = (event, ...payloads) => {
    writes.onCommit.push(() => parts.outbox.committed());
    return inOrder(() => parts.outbox.add(tx, event, payloads));
  };
  const jobs = jobMethodsOf(
    { tx, onCommit: writes.onCommit },
    // A read waits for the writes before it, but its failure does not fail the transaction.
    (read) => Promise.resolve(writes.last).then(() => read(parts.jobs)),
    (write) => inOrder(() => write(parts.jobs)),
  );
  return Object.assign(tx, jobs, { publish });
}

export class RetryingTransactionBuilder<Tables> extends TransactionBuilder<Tables> {
  readonly #props: KyselyInstanceProps;
  readonly #parts: TransactionDependencies;
  readonly #settings: TransactionSettings;

  constructor(
    props: KyselyInstanceProps,
    parts: TransactionDependencies,
    settings: TransactionSettings = {},
  ) {
    // Every method is overridden, so the state of the base class is unused.
    super(noProps);
    this.#props = props;
    this.#parts = parts;
    this.#settings = settings;
  }

  override setAccessMode(accessMode: AccessMode): RetryingTransactionBuilder<Tables> {
    return new RetryingTransactionBuilder(this.#props, this.#parts, { ...this.#settings, accessMode });
  }

  override setIsolationLevel(isolationLevel: IsolationLevel): RetryingTransactionBuilder<Tables> {
    return new RetryingTransactionBuilder(this.#props, this.#parts, { ...this.#settings, isolationLevel });
  }

  override execute<T>(work: (tx: Transaction<Tables>) => Promise<T>): Promise<T> {
    return this.executeWith({}, work);
  }

  /** @internal */
  executeWith<T>(hooks: TransactionHooks, work: (tx: Transaction<Tables>) => Promise<T>): Promise<T> {
    let conflictCount = 0;
    return this.#parts.retry(() =>
      this.#attempt(hooks, work, conflictCount).catch((error: unknown) => {
        conflictCount = isTransactionConflict(error) ? conflictCount + 1 : 0;
        throw error;
      }),
    );
  }

  async #attempt<T>(
    hooks: TransactionHooks,
    work: (tx: Transaction<Tables>) => Promise<T>,
    conflictCount: number,
  ): Promise<T> {
    validateTransactionSettings(this.#settings);
    const options = {
      props: this.#props,
      settings: this.#settings,
      retry: this.#parts.retry,
      takeTurn:
        conflictCount > 0
          ? () => this.#parts.contention?.takeTurn(hooks.kind ?? String(work), conflictCount)
          : undefined,
      ...hooks,
    };
    const writes: Writes = { onCommit: [], onFailure: hooks.onFailedWrite };

    const value = await new TransactionAttempt<Tables>(options).run(async (tx) => {
      const result = throwIfFailure(await work(extend(tx, this.#parts, writes)));
      await writes.last;
      if (writes.last !== undefined) throwIfAttemptSuperseded();
      return result;
    });

    for (const committed of writes.onCommit) committed();
    return value;
  }
}

const noProps = Object.freeze({}) as never;

/** Starts a transaction that the caller ends. It must await `publish` and `enqueue` before it commits. */
export class ManualTransactionBuilder<Tables> extends ControlledTransactionBuilder<Tables> {
  readonly #builder: ControlledTransactionBuilder<Tables>;
  readonly #parts: TransactionDependencies;

  constructor(builder: ControlledTransactionBuilder<Tables>, parts: TransactionDependencies) {
    super(noProps);
    this.#builder = builder;
    this.#parts = parts;
  }

  override setAccessMode(mode: AccessMode): ManualTransactionBuilder<Tables> {
    return new ManualTransactionBuilder(this.#builder.setAccessMode(mode), this.#parts);
  }

  override setIsolationLevel(level: IsolationLevel): ManualTransactionBuilder<Tables> {
    return new ManualTransactionBuilder(this.#builder.setIsolationLevel(level), this.#parts);
  }

  override async execute(): Promise<ControlledTransaction<Tables> & Publisher & TransactionalJobs> {
    return extend(await this.#builder.execute(), this.#parts, { onCommit: [] });
  }
}
