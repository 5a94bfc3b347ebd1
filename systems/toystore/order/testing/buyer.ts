import type { OrderResult } from '../core/events.ts';
import type { Schedule } from './schedule.ts';

const patienceMsMax = 10_000;
const attemptMs = 3_000;

/**
 * One order as a front end carries it: asked for again, with the same key, until there is an answer or no
 * time.
 */
export class Buyer {
  readonly key: string;
  /** The first with this key. */
  readonly isFirst: boolean;
  readonly name: string;
  readonly quantity: number;
  /** What it was told in the end; undefined when nobody said anything final in time. */
  told: Exclude<OrderResult, { kind: 'elsewhere' }> | undefined;
  isWaiting = true;
  /** Somebody asked with its key later, or at the same time: the order that the key has may be theirs. */
  isFollowed = false;
  readonly #schedule: Schedule;
  readonly #untilMs: number;
  #attempt = 0;
  #leave: () => void = () => {};

  constructor(schedule: Schedule, key: string, isFirst: boolean) {
    const { prng, simulation } = schedule;
    this.#schedule = schedule;
    this.key = key;
    this.isFirst = isFirst;
    this.name = schedule.pick(['Tux', 'Tux', 'Tux', 'Uno', 'Uno', 'Lego, "large"', 'Nothing']);
    this.quantity = 1 + prng.below(3);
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
      // The replica notices a little later.
      simulation.after(this.#schedule.delayMs(4_000), () => left?.());
    };
    // Sometimes it lies in the buffer of a process that stands still, and its end with it.
    simulation.after(this.#schedule.delayMs(20_000), () => {
      const wish = { key: this.key, name: this.name, quantity: this.quantity, timeoutMs };
      left = node.order(wish, (answer) => this.#onAnswer(attempt, answer, again), again);
      if (isClosed) simulation.after(0, left);
    });
    // A connection may break; and what is silent for long is given up.
    simulation.after(this.#schedule.fails(0.1) ? this.#schedule.delayMs(2_000) : attemptMs, again);
  }

  #onAnswer(attempt: number, answer: OrderResult, again: () => void): void {
    // The connection it would come over is gone.
    if (attempt !== this.#attempt) return;
    if (answer.kind === 'elsewhere') again();
    else this.#end(answer);
  }

  #end(told: Buyer['told']): void {
    if (!this.isWaiting) return;
    this.isWaiting = false;
    this.told = told;
    this.#leave();
  }
}
