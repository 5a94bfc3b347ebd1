import { sql } from 'holdfast';
import type { BookingTransaction } from '../appointments.ts';
import type { BookingContext, BookingState } from '../context.ts';
import { isSqlite } from './dialect.ts';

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
      if (!isSqlite(tx)) await sql`LOCK TABLE customers, appointments IN EXCLUSIVE MODE`.execute(tx);
      return work(tx);
    }),
  );

  const ignore = (): void => undefined;
  runningImports.set(state, result.then(ignore, ignore));
  return result;
}
