import type { BookingContext, BookingState } from '../actions/context.ts';
import type { BookingTransaction } from '../store/database.ts';
import { lockImportedTables } from '../store/transfer.ts';

const runningImports = new WeakMap<BookingState, Promise<unknown>>();

/** Writes wait for this first. In the database they would hold connections that reads need. */
export const importInProgress = (state: BookingState): Promise<unknown> | undefined =>
  runningImports.get(state);

/** Runs a long transaction, during which other writes of customers and appointments wait. */
export function withWritesPaused<Result>(
  { state, guard }: BookingContext,
  work: (tx: BookingTransaction) => Promise<Result>,
): Promise<Result> {
  const result = Promise.resolve(importInProgress(state)).then(() =>
    guard.write([], async (tx) => {
      // Otherwise any booking on another instance could make the import start again.
      await lockImportedTables(tx);
      return work(tx);
    }),
  );

  const ignore = (): void => undefined;
  runningImports.set(state, result.then(ignore, ignore));
  return result;
}
