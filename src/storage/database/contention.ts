import type { Clock } from '../../foundation/host/index.ts';
import { limits } from './limits.ts';

/** Lets the next transaction of the same kind run. */
export type EndThrottleTurn = () => void;

interface Waiter {
  readonly conflictCount: number;
  begin(): void;
}

/**
 * Transactions of one kind that have lost a conflict run again one after the other, so that they do not abort
 * each other once more, and hold no connection meanwhile. A first attempt never waits: it may concern other
 * rows. The throttle only delays the start of a transaction, so it changes no result.
 */
export class TransactionConflictThrottle {
  readonly #clock: Clock;
  /** A kind has an entry while one of its transactions has the turn. */
  readonly #queues = new Map<string, Waiter[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A transaction that has lost more conflicts goes first, so that none starves. */
  takeTurn(kind: string, conflictCount: number): Promise<EndThrottleTurn> {
    return new Promise((resolve) => {
      const begin = (): void => resolve(this.#beginTurn(kind));
      const queue = this.#queues.get(kind);
      if (queue === undefined) {
        this.#queues.set(kind, []);
        begin();
      } else {
        const ahead = queue.findLastIndex((each) => each.conflictCount >= conflictCount);
        queue.splice(ahead + 1, 0, { conflictCount, begin });
      }
    });
  }

  #beginTurn(kind: string): EndThrottleTurn {
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      timer.cancel();

      const next = this.#queues.get(kind)?.shift();
      if (next === undefined) this.#queues.delete(kind);
      else next.begin();
    };

    // A slow transaction loses its turn, so that it does not block the others, which it may even wait for.
    const timer = this.#clock.setTimer(limits.throttledTurnMs, end);
    return end;
  }
}
