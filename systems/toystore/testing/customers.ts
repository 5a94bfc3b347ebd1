import { describeError, must, Prng } from 'holdfast/std';
import type { ToystoreUnderTest } from './toystore.ts';

export interface ConfirmedOrder {
  readonly number: number;
  readonly name: string;
  readonly quantity: number;
}

/** Customers that buy sequentially and record their responses. */
export class RecordingTestCustomers {
  readonly bought: ConfirmedOrder[] = [];
  /** The purchases that were reported as failed. */
  readonly failed: string[] = [];
  /** The number of unknown outcomes, after which the customer retried with the same key. */
  unsure = 0;
  /** Unexpected or missing responses. There should be none. */
  readonly puzzled: string[] = [];
  /** The highest latency of any purchase. */
  longestMs = 0;
  readonly #store: ToystoreUnderTest;
  readonly #toys: readonly string[];
  readonly #prngs: readonly Prng[];
  #work: Promise<unknown>;
  #isOver = false;

  constructor(store: ToystoreUnderTest, toys: readonly string[], count = 5) {
    this.#store = store;
    this.#toys = toys;
    this.#prngs = Array.from({ length: count }, (_, index) => new Prng(index));
    this.#work = this.#buyAll();
  }

  /** Lets the purchases in flight end, runs `work`, and then goes on buying. */
  async holdDuring(work: () => Promise<void>): Promise<void> {
    await this.leave();
    await work();
    this.#isOver = false;
    this.#work = this.#buyAll();
  }

  /** Stops buying, and resolves when every customer has its last response. */
  async leave(): Promise<this> {
    this.#isOver = true;
    await this.#work;
    return this;
  }

  #buyAll(): Promise<unknown> {
    return Promise.all(this.#prngs.map((prng) => this.#buy(prng)));
  }

  async #buy(prng: Prng): Promise<void> {
    while (!this.#isOver) {
      const key = { 'idempotency-key': Buffer.from(prng.bytes(16)).toString('hex') };
      const name = must(this.#toys[prng.below(this.#toys.length)], 'a toy');
      const quantity = 1 + prng.below(3);
      const startedMs = performance.now();
      try {
        let told = await this.#store.order(name, quantity, key);
        for (; told.status === 504; this.unsure++) told = await this.#store.order(name, quantity, key);
        const { status, body, text } = told;
        const number = (body.data as { readonly order_number?: number } | undefined)?.order_number;
        if (status === 200 && number !== undefined) this.bought.push({ number, name, quantity });
        else (status === 503 ? this.failed : this.puzzled).push(`${status} ${text}`);
      } catch (error) {
        this.puzzled.push(describeError(error));
      }
      this.longestMs = Math.max(this.longestMs, performance.now() - startedMs);
    }
  }
}
