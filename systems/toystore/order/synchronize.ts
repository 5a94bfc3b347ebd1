import { HoldfastError } from 'holdfast';
import { after, type Clock } from 'holdfast/host';
import { leaderOnlyParameter } from '../wire.ts';
import type { OrderBook } from './core/book.ts';
import { limits } from './limits.ts';
import type { OrderLog } from './order-replica.ts';
import type { Peers } from './peers.ts';

interface ReplicaParts {
  readonly book: OrderBook;
  readonly log: OrderLog;
  readonly peers: Peers;
}

/**
 * Waits until this replica has every order that was committed before the call, and returns the number of the
 * last. The log does the catching up. This is a follower read (Ongaro's dissertation, 6.4).
 */
export async function synchronize(parts: ReplicaParts, clock: Clock): Promise<number> {
  const deadlineMs = clock.nowMs() + limits.synchronizeMs;
  let last: number | undefined;
  while (clock.nowMs() < deadlineMs) {
    last ??= (await lastOrderIfLeading(parts)) ?? (await lastOrderAtLeader(parts));
    if (last !== undefined && parts.book.orders.length > last) return last;
    await after(clock, limits.tickMs);
  }

  const problem =
    last === undefined ? 'no leader confirms the orders' : 'this replica is still catching up';
  throw new HoldfastError('unavailable', `${problem}: try again in a moment`, {
    retryAfterMs: limits.retryAfterS * 1_000,
  });
}

/** Returns the number of the last committed order, if a majority confirms that this replica leads. */
export async function lastOrderIfLeading({ book, log }: ReplicaParts): Promise<number | undefined> {
  const outcome = await new Promise((resolve) => log.read(resolve));
  return outcome === 'ready' ? book.orders.length - 1 : undefined;
}

async function lastOrderAtLeader({ log, peers }: ReplicaParts): Promise<number | undefined> {
  const { leader } = log.status();
  if (leader === undefined || !peers.ids.includes(leader.id)) return undefined;

  const response = await peers.get(leader.id, `/synchronize?${leaderOnlyParameter}`);
  return response?.status === 200 ? (response.json() as { order_number: number }).order_number : undefined;
}
