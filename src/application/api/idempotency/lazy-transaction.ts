import { Transaction as KyselyTransaction } from 'kysely';
import { ignore } from '../../../foundation/std/index.ts';
import type { AnyTables, Database, Transaction } from '../../../storage/database/index.ts';

type Tx = Transaction<AnyTables>;

/**
 * Like `database.transaction().execute(work)`, but the transaction begins with the first use of `tx`, so that
 * `work` holds no lock and no connection before. `first` runs at its start. If the transaction has to be
 * repeated, so is all of `work`, this time inside it.
 */
export async function inLazyTransaction<T>(
  database: Database<AnyTables>,
  first: (tx: Tx) => Promise<void>,
  work: (tx: Tx) => Promise<T>,
): Promise<T> {
  const opened = Promise.withResolvers<Tx>();
  const worked = Promise.withResolvers<T>();
  opened.promise.catch(ignore);
  worked.promise.catch(ignore);
  let committed: Promise<T> | undefined;
  let isHandedOver = false;
  let isOver = false;
  const begin = (): Promise<Tx> => {
    if (isOver) return Promise.reject(new Error('The transaction has ended: await every use of tx.'));
    committed ??= database.transaction().execute(async (tx) => {
      await first(tx);
      if (isHandedOver) return work(tx);
      isHandedOver = true;
      opened.resolve(tx);
      return worked.promise;
    });
    committed.catch(opened.reject);
    return opened.promise;
  };
  const pending: Promise<unknown>[] = [];
  const result = (async () => {
    try {
      const value = await work(standIn(database, begin, pending));
      await Promise.all(pending);
      return value;
    } finally {
      isOver = true;
    }
  })();
  worked.resolve(result);
  await result.catch(ignore);
  return committed ?? result;
}

/** The methods that Holdfast adds to a transaction. They count even if they are not awaited. */
const addedMethods = Object.keys({ publish: 1, enqueue: 1, enqueueAll: 1, cancelJob: 1 } satisfies Record<
  Exclude<keyof Tx, keyof KyselyTransaction<AnyTables>>,
  1
>);

function standIn(database: Database<AnyTables>, begin: () => Promise<Tx>, pending: Promise<unknown>[]): Tx {
  const executor = database.getExecutor().withConnectionProvider({
    provideConnection: async (use) => (await begin()).getExecutor().provideConnection(use),
  });
  // Kysely needs the other members only to open, close or inspect a database.
  const tx = new KyselyTransaction({ executor, config: {}, driver: {}, dialect: {} } as never);
  const methods = addedMethods.map((name) => {
    const forward = (...given: unknown[]): Promise<unknown> => {
      const done = begin().then((real) => Reflect.get(real, name)(...given));
      done.catch(ignore);
      pending.push(done);
      return done;
    };
    return [name, forward];
  });
  return Object.assign(tx, Object.fromEntries(methods));
}
