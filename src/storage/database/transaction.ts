import {
  type AccessMode,
  type ControlledTransaction,
  ControlledTransactionBuilder,
  type IsolationLevel,
  type Transaction as KyselyTransaction,
  TransactionBuilder,
} from 'kysely';
import type { Schema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { withoutDrizzleWrapper } from './drizzle.ts';

interface WithPlugins {
  withoutPlugins(): unknown;
}

interface Publishable<Payload = unknown> {
  readonly name: string;
  readonly payload: Schema<Payload, unknown>;
}

interface Publisher {
  /** Publishes an event of `holdfast/events` for each payload, if and when the transaction commits. */
  publish<Payload>(event: Publishable<Payload>, ...payloads: readonly NoInfer<Payload>[]): Promise<void>;
}

/** A Kysely transaction that can also publish events. */
export type Transaction<Tables> = KyselyTransaction<Tables> & Publisher;

/** @internal Stores published events. `holdfast/events` implements it. */
export interface Outbox {
  add(tx: WithPlugins, event: Publishable, payloads: readonly unknown[]): Promise<void>;
  /** Called after a transaction that has published may have committed. */
  committed(): void;
}

export const noOutbox: Outbox = {
  async add(_tx, { name }) {
    throw new HoldfastError('internal', `The service cannot publish ${name}: list it in its "publishes".`);
  },
  committed() {},
};

/** State shared by the transactions of one database. */
export interface TransactionParts {
  outbox: Outbox;
  retry<T>(attempt: () => Promise<T>): Promise<T>;
}

/** Adds `publish` to `tx`. Each call is added to `pending`, so that one that is not awaited still counts. */
function withPublish<Tx extends WithPlugins>(
  tx: Tx,
  outbox: Outbox,
  pending: Promise<void>[],
): Tx & Publisher {
  const publish: Publisher['publish'] = (event, ...payloads) => {
    // Chained, because validation is asynchronous and must not reorder the events.
    const added = Promise.resolve(pending.at(-1)).then(() => outbox.add(tx, event, payloads));
    added.catch(() => {});
    pending.push(added);
    return added;
  };
  return Object.assign(tx, { publish });
}

export class RetryingTransactionBuilder<Tables> extends TransactionBuilder<Tables> {
  readonly #builder: TransactionBuilder<Tables>;
  readonly #parts: TransactionParts;

  constructor(builder: TransactionBuilder<Tables>, parts: TransactionParts) {
    // Every method delegates, so the state of the base class is unused.
    super({} as never);
    this.#builder = builder;
    this.#parts = parts;
  }

  override setAccessMode(mode: AccessMode): RetryingTransactionBuilder<Tables> {
    return new RetryingTransactionBuilder(this.#builder.setAccessMode(mode), this.#parts);
  }

  override setIsolationLevel(level: IsolationLevel): RetryingTransactionBuilder<Tables> {
    return new RetryingTransactionBuilder(this.#builder.setIsolationLevel(level), this.#parts);
  }

  override execute<T>(work: (tx: Transaction<Tables>) => Promise<T>): Promise<T> {
    const { outbox, retry } = this.#parts;
    return retry(async () => {
      const pending: Promise<void>[] = [];
      const result = await this.#builder.execute(async (tx) => {
        try {
          const value = await work(withPublish(tx, outbox, pending));
          if (pending.length > 0) await pending.at(-1);
          return value;
        } catch (error) {
          throw withoutDrizzleWrapper(error);
        }
      });
      if (pending.length > 0) outbox.committed();
      return result;
    });
  }
}

/** Starts a transaction that the caller ends. The caller must await `publish` before it commits. */
export class ManualTransactionBuilder<Tables> extends ControlledTransactionBuilder<Tables> {
  readonly #builder: ControlledTransactionBuilder<Tables>;
  readonly #outbox: Outbox;

  constructor(builder: ControlledTransactionBuilder<Tables>, outbox: Outbox) {
    super({} as never);
    this.#builder = builder;
    this.#outbox = outbox;
  }

  override setAccessMode(mode: AccessMode): ManualTransactionBuilder<Tables> {
    return new ManualTransactionBuilder(this.#builder.setAccessMode(mode), this.#outbox);
  }

  override setIsolationLevel(level: IsolationLevel): ManualTransactionBuilder<Tables> {
    return new ManualTransactionBuilder(this.#builder.setIsolationLevel(level), this.#outbox);
  }

  override async execute(): Promise<ControlledTransaction<Tables> & Publisher> {
    return withPublish(await this.#builder.execute(), this.#outbox, []);
  }
}
