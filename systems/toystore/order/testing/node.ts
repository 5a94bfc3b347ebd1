import type { Clock } from 'holdfast/host';
import { OrderBook } from '../core/book.ts';
import type { OrderResult } from '../core/events.ts';
import { OrderReplica, type PurchaseRequest } from '../order-replica.ts';
import { InMemoryLogReplica } from './log-cluster.ts';
import { OrderReplicaChecker } from './replica-watch.ts';
import type { OrderSimulation } from './schedule.ts';

/** One incarnation of an order replica in a simulated run. */
export class SimulatedReplica {
  readonly id: number;
  readonly book = new OrderBook();
  readonly log: InMemoryLogReplica;
  readonly replica: OrderReplica;
  readonly #watch: OrderReplicaChecker;
  /** Callbacks of the waiting clients, called if this incarnation ends before it responds. */
  readonly #waiting = new Set<() => void>();
  #isAlive = true;

  constructor(schedule: OrderSimulation, id: number, clock: Clock) {
    this.id = id;
    const { book } = this;
    const { cluster, ledger } = schedule;
    this.log = new InMemoryLogReplica({
      id,
      cluster,
      machine: book,
      // The replica is created after the log, and reads the initial status itself.
      onStatus: (status) => this.replica.onStatus(status),
    });
    const onBroken = (problem: string): void => {
      if (this.#isAlive) schedule.broken.push(problem);
    };
    this.#watch = new OrderReplicaChecker({ clock, book, log: this.log, onBroken });
    this.replica = new OrderReplica({
      clock,
      book,
      log: this.#watch.log,
      catalog: {
        take: (errand, done) => schedule.callCatalog(() => ledger.take(errand), done),
        release: (request, done) => schedule.callCatalog(() => ledger.release(request), done),
      },
    });
  }

  /** `onBroken` is called if this incarnation ends before responding. The returned function disconnects. */
  order(wish: PurchaseRequest, done: (answer: OrderResult) => void, onBroken: () => void): () => void {
    if (!this.#isAlive) {
      onBroken();
      return () => {};
    }
    const broken = (): void => onBroken();
    this.#waiting.add(broken);
    const watched = this.#watch.asks(wish);
    const leave = this.replica.order(wish, (answer) => {
      if (!this.#waiting.delete(broken)) return;
      watched.told(answer);
      done(answer);
    });
    return () => {
      if (!this.#waiting.delete(broken)) return;
      watched.left();
      leave();
    };
  }

  kill(): void {
    this.#isAlive = false;
    this.log.end();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const onBroken of waiting) onBroken();
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }
}
