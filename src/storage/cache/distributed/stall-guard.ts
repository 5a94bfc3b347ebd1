import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';

/**
 * Bounds the wait for one remote node. While a response is overdue, further requests fail at once, so a node
 * that hangs delays only the requests already in flight. It is used again as soon as the overdue ones settle.
 */
export class UnresponsiveNodeGuard {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #overdue = 0;

  constructor(name: string, clock: Clock, timeoutMs: number) {
    this.#name = name;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  async run<T>(request: () => Promise<T>): Promise<T> {
    if (this.#overdue > 0) throw new HoldfastError('unavailable', `${this.#name} is not responding.`);
    const response = request();
    return new Promise((resolve, reject) => {
      let isOverdue = false;
      const timer = setPauseTolerantTimeout(this.#clock, this.#timeoutMs, () => {
        isOverdue = true;
        this.#overdue++;
        const text = `${this.#name} did not respond within ${this.#timeoutMs} ms.`;
        reject(new HoldfastError('deadline_exceeded', text));
      });
      const settled = (): void => {
        timer.cancel();
        if (isOverdue) this.#overdue--;
      };
      response.then(settled, settled);
      response.then(resolve, reject);
    });
  }
}

/**
 * Sets a timeout that lets pending input be read before it fires, so that a pause of this process does not
 * count as a failure of the node.
 */
export function setPauseTolerantTimeout(clock: Clock, timeoutMs: number, fire: () => void): Timer {
  let timer = clock.setTimer(timeoutMs, () => {
    timer = clock.setTimer(0, fire);
  });
  return { cancel: () => timer.cancel() };
}
