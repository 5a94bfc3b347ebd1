import type { Clock } from 'holdfast/host';
import type { OrderBook } from '../core/book.ts';
import { decodeOrderBookCommand, type IdempotencyDigest, type OrderBookCommand } from '../core/commands.ts';
import type { OrderResult } from '../core/events.ts';
import { idempotencyDigestOf } from '../digest.ts';
import type { OrderLog, PurchaseRequest } from '../order-replica.ts';

/** A client that is waiting at a replica, as far as that replica can know. */
interface Waiting {
  readonly key: IdempotencyDigest;
  readonly untilMs: number;
}

export interface OrderReplicaCheckerOptions {
  readonly clock: Clock;
  readonly book: OrderBook;
  readonly log: OrderLog;
  readonly onBroken: (problem: string) => void;
}

/** Checks the proposals and responses of one incarnation of an order replica. */
export class OrderReplicaChecker {
  /** The wrapped log that the replica must use. */
  readonly log: OrderLog;
  readonly #options: OrderReplicaCheckerOptions;
  readonly #waiting = new Set<Waiting>();

  constructor(options: OrderReplicaCheckerOptions) {
    this.#options = options;
    const { log } = options;
    this.log = {
      status: () => log.status(),
      read: (done) => log.read(done),
      propose: (bytes, done) => {
        this.#checkCommand(decodeOrderBookCommand(bytes));
        log.propose(bytes, done);
      },
    };
  }

  /** Records a request. Call it before the replica receives the request. */
  asks({ key, timeoutMs = 0 }: PurchaseRequest): { told(answer: OrderResult): void; left(): void } {
    const waiting = { key: idempotencyDigestOf(key), untilMs: this.#options.clock.nowMs() + timeoutMs };
    this.#waiting.add(waiting);
    const left = (): void => {
      this.#waiting.delete(waiting);
    };
    return {
      told: (answer) => {
        left();
        this.#checkAnswer(waiting.key, answer);
      },
      left,
    };
  }

  /** Checks that a reported failure holds regardless of which replica leads later. */
  #checkAnswer(key: IdempotencyDigest, answer: OrderResult): void {
    if (answer.kind === 'accepted' || answer.kind === 'elsewhere') return;
    if (answer.kind === 'failed' && answer.why === 'key-reused') return;
    const { book, onBroken } = this.#options;
    const isOpen = [...book.open].some((open) => open.key === key && !open.isAbandoned);
    if (isOpen) onBroken(`${key} is told ${answer.kind} before that is committed`);
  }

  #checkCommand(command: OrderBookCommand): void {
    if (command.kind !== 'accepted') return;
    const { book, clock, onBroken } = this.#options;
    const request = [...book.open].find(({ request }) => request === command.request);
    // A further outcome for a request that already has one has no effect.
    if (request === undefined) return;
    const nowMs = clock.nowMs();
    const isWanted = [...this.#waiting].some(({ key, untilMs }) => key === request.key && nowMs < untilMs);
    if (!isWanted) onBroken(`${command.request} is accepted, and nobody waits for it`);
  }
}
