import { setTimeout } from 'node:timers/promises';
import { describeError } from 'holdfast/std';
import type { DrillContext } from 'holdfast/topology';
import type { LoadTestUser, LoadTestUserFactory } from './guests.ts';

const restMs = 150;

/**
 * In each pair the customer rates the employee, reads the rating back and views their chats, over and over.
 * Returns a function that stops them, and resolves to the reads that missed an acknowledged rating.
 */
export function startBarberRatingLoadTest(
  guests: LoadTestUserFactory,
  pairs: readonly (readonly LoadTestUser[])[],
  record: DrillContext['record'],
): () => Promise<readonly string[]> {
  let isOver = false;
  const stale: string[] = [];

  const visit = async ([customer, employee]: readonly LoadTestUser[]): Promise<void> => {
    if (customer === undefined || employee === undefined) return;
    /**
     * The last acknowledged rating, and the ratings whose outcome is unknown, which may take effect at any
     * time.
     */
    let acknowledged = 0;
    const unknown = new Set<number>();

    const attempt = async (work: () => Promise<void>): Promise<void> => {
      const startMs = performance.now();
      const error = await work().then(() => undefined, describeError);
      record({ client: `${customer.name}-ratings`, startMs, error });
    };

    const readBack = async (): Promise<void> => {
      const found = await guests.ratingOf(employee);
      if (found === acknowledged || unknown.has(found)) return;
      stale.push(`${employee.name} was rated ${acknowledged}, and then read as ${found}`);
    };

    for (let count = 0; !isOver; count++) {
      const rating = (10 + (count % 40)) / 10;
      await attempt(async () => {
        const rate = (): Promise<void> => guests.rate(customer, employee, rating);
        // The gateway does not retry a PATCH whose instance died. The client does, because it knows that a
        // rating is idempotent.
        await rate().catch(() => {
          unknown.add(rating);
          return rate();
        });
        acknowledged = rating;
      });
      await attempt(readBack);
      await attempt(() => guests.viewChats(customer));
      await setTimeout(restMs);
    }
  };

  const running = Promise.all(pairs.map(visit));
  return async () => {
    isOver = true;
    await running;
    return stale;
  };
}
