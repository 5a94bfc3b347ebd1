import { expect } from 'vitest';
import { ExperimentPageClient } from '../../../src/application/service/testing/index.ts';
import { CheckoutCopy } from '../../start/testing/checkout-copy.ts';

const startMaxMs = 600_000;

const configOf = (name) => `import system from './systems/${name}/system.ts';
export default {
  systems: [system],
  services: Object.fromEntries(Object.keys(system.services).map((name) => [name, { port: 0 }])),
  registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: { port: 0 },
};`;

/** One example system, run as `npm start` does in a copy of the checkout. */
export class RunningSystem {
  readonly checkout = new CheckoutCopy();
  readonly #name;
  readonly #up;

  constructor(name, flags) {
    this.#name = name;
    this.checkout.write('holdfast.config.ts', configOf(name));
    this.#up = this.checkout.node(['tools/start/main.ts', 'up', ...flags]);
  }

  get lineCount() {
    return this.#up.lines.length;
  }

  line(pattern, from = 0) {
    return this.#up.line(pattern, from, startMaxMs);
  }

  /** Waits until all processes are ready, which includes those that an earlier page has killed. */
  async openPage(lesson) {
    const address = new URL(/See it all: (\S+)/.exec(await this.line(/See it all/))[1]);
    const states = async () => {
      const rows = JSON.parse(await this.checkout.holdfast('ps', '--json'));
      return [...new Set(rows.map(({ state }) => state))];
    };
    await expect.poll(states, { interval: 1_000 }).toEqual(['ready']);
    return ExperimentPageClient.open(address, this.#name, lesson);
  }
}

/** Presses the first `count` steps, which must all be green. */
export async function expectGreenSteps(page, count = page.firstFrame.steps.length) {
  for (let number = 1; number <= count; number++) {
    const outcome = await page.pressStep(number);
    expect(outcome.isConfirmed, `step ${number}: ${outcome.text}`).toBe(true);
  }
}
