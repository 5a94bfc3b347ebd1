import type { OrderResult } from '../core/events.ts';
import type { OrderSimulation } from './schedule.ts';

const patienceMsMax = 10_000;
const attemptMs = 3_000;

/** One order as a front end sends it: retried with the same key until a final response or its deadline. */
export class SimulatedBuyer {
  readonly key: string;
  readonly name: string;
  readonly quantity: number;
  /** The final response, or undefined if none arrived in time. */
  told: Exclude<OrderResult, { kind: 'elsewhere' }> | undefined;
  isWaiting = true;
  /**
   * Whether another buyer used this idempotency key later or concurrently, so that the order with this key
   * may belong to that buyer.
   */
  isFollowed = false;
  readonly #schedule: OrderSimulation;
  readonly #untilMs: number;
  #attempt = 0;
  #leave: () => void = () => {};

  /** With `repeated`, it orders the same as that buyer. */
  constructor(schedule: OrderSimulation, key: string, repeated?: SimulatedBuyer) {
    const { prng, simulation } = schedule;
    this.#schedule = schedule;
    this.key = key;
    const name = schedule.pick(['Tux', 'Tux', 'Tux', 'Uno', 'Uno', 'Lego, "large"', 'Nothing']);
    const quantity = 1 + prng.below(3);
    this.name = repeated?.name ?? name;
    this.quantity = repeated?.quantity ?? quantity;
    const patienceMs = prng.chance(0.3) ? prng.below(patienceMsMax) : patienceMsMax;
    this.#untilMs = simulation.nowMs + patienceMs;
    simulation.after(patienceMs, () => this.#end(undefined));
    this.#ask();
  }

  #ask(): void {
    const { simulation, prng, nodes, cluster } = this.#schedule;
    const attempt = ++this.#attempt;
    const timeoutMs = this.#untilMs - simulation.nowMs;
    if (!this.isWaiting) return;
    const leader = nodes.find(({ log }) => log === cluster.leader);
    const node = leader === undefined || prng.chance(0.2) ? this.#schedule.pick(nodes) : leader;
    const again = (): void => {
      if (attempt !== this.#attempt || !this.isWaiting) return;
      this.#leave();
      this.#attempt += 1;
      simulation.after(1 + this.#schedule.delayMs(500), () => this.#ask());
    };
    let left: (() => void) | undefined;
    let isClosed = false;
    this.#leave = () => {
      isClosed = true;
      // The replica notices the disconnect a little later.
      simulation.after(this.#schedule.delayMs(4_000), () => left?.());
    };
    // Sometimes the request and its disconnect wait together in a paused process's buffer.
    simulation.after(this.#schedule.delayMs(20_000), () => {
      const wish = { key: this.key, name: this.name, quantity: this.quantity, timeoutMs };
      left = node.order(wish, (answer) => this.#onAnswer(attempt, answer, again), again);
      if (isClosed) simulation.after(0, left);
    });
    // A connection may break, and an attempt without a response times out.
    simulation.after(this.#schedule.fails(0.1) ? this.#schedule.delayMs(2_000) : attemptMs, again);
  }

  #onAnswer(attempt: number, answer: OrderResult, again: () => void): void {
    // The connection for this response is gone.
    if (attempt !== this.#attempt) return;
    if (answer.kind === 'elsewhere') again();
    else this.#end(answer);
  }

  #end(told: SimulatedBuyer['told']): void {
    if (!this.isWaiting) return;
    this.isWaiting = false;
    this.told = told;
    this.#leave();
  }
}
