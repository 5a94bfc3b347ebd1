import { HoldfastError } from 'holdfast';
import type { OrderBook } from './core/book.ts';
import type { OrderLog } from './order-replica.ts';

/**
 * Returns a function that says whether the order book is as long as what this replica had stored. Raft does
 * not store which entries are committed, so after a restart the book stays at its last snapshot until a
 * leader says so. Call this once the log is open.
 */
export function bookCompletenessOf(log: Pick<OrderLog, 'status'>): () => boolean {
  const storedAtStart = log.status().last;
  let isComplete = false;

  return () => {
    const { applied, last } = log.status();
    // A leader may have discarded stored entries that were never committed.
    isComplete ||= applied >= Math.min(storedAtStart, last);
    return isComplete;
  };
}

/** Returns a function that reads the order book, and throws `unavailable` until the book is complete. */
export function knownOrdersOf(book: OrderBook, log: Pick<OrderLog, 'status'>): () => OrderBook['orders'] {
  const isComplete = bookCompletenessOf(log);

  return () => {
    if (isComplete()) return book.orders;
    throw new HoldfastError('unavailable', 'this replica has restarted, and waits for a leader', {
      retryAfterMs: 1_000,
    });
  };
}
