import { after } from '../../../foundation/host/index.ts';
import { throwIfFailure } from '../../../foundation/std/index.ts';
import type { AnyTables, Queryable, Transaction } from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { CallOnceAcrossRetries } from '../server/context.ts';

/**
 * Runs a handler whose transaction begins only when it first uses `tx`, so that it holds no lock or
 * connection until then. `first` runs at the start of the transaction. After a conflict the whole handler
 * runs again, and again starts outside a transaction.
 */
export function inLazyTransaction<T>(
  { database, host: { clock, random } }: ServiceContext,
  { kind, first }: { readonly kind: string; first?(tx: Queryable): Promise<void> },
  handler: (tx: Transaction<AnyTables>, once: CallOnceAcrossRetries) => Promise<T>,
): Promise<T> {
  const results = new Map<string, Promise<unknown>>();
  let startedAtMs = 0;
  let beforeTransactionMs = 0;

  const begun = async (tx: Queryable): Promise<void> => {
    beforeTransactionMs = clock.nowMs() - startedAtMs;
    await first?.(tx);
  };

  return database.transaction().executeWith({ kind, isLazy: true, first: begun }, async (tx) => {
    // A random pause keeps handlers that conflicted from running again at the same moment, and conflicting
    // again.
    const spreadMs = Math.min(beforeTransactionMs, limits.rerunSpreadMsMax);
    if (spreadMs > 0) await after(clock, spreadMs * random.fraction());

    startedAtMs = clock.nowMs();
    return handler(tx, onceWith(results));
  });
}

/**
 * Creates the `once` function, which caches a call's result across reruns of a handler. `results` is shared
 * by all runs of the same request.
 */
function onceWith(results: Map<string, Promise<unknown>>): CallOnceAcrossRetries {
  const used = new Set<string>();

  return async <T>(name: string, call: () => T | Promise<T>): Promise<T> => {
    if (typeof name !== 'string' || typeof call !== 'function') {
      throw new TypeError("once needs a name and a function: once('charge', () => charge()).");
    }
    if (used.has(name))
      throw new TypeError(`once('${name}') was called twice: give each call its own name.`);
    used.add(name);

    if (!results.has(name)) results.set(name, Promise.resolve().then(call).then(throwIfFailure));
    return results.get(name) as Promise<T>;
  };
}
