import type { ServiceResponse } from 'holdfast/service/testing';
import { must, Prng } from 'holdfast/std';
import type { CatalogProcess } from './catalog-process.ts';

interface Asked {
  readonly name: string;
  readonly quantity: number;
  /** The first response, or undefined until there is one. */
  answer?: string;
  /** Whether the purchase was released afterwards. */
  isReleased?: boolean;
}

const repeatMs = 10;

/**
 * Concurrent buyers that outlive catalog restarts and record their responses. Like the order service, they
 * retry with the same id until they get a response.
 */
export class ConcurrentCatalogBuyers {
  readonly #catalog: CatalogProcess;
  readonly #prng: Prng;
  readonly #names: readonly string[];
  readonly #asked: Asked[] = [];
  readonly #loops: Promise<void>[];
  #answered = 0;
  #isOver = false;
  #waiting: { readonly answers: number; readonly resolve: () => void }[] = [];

  constructor(catalog: CatalogProcess, names: readonly string[], seed: number, count = 24) {
    this.#catalog = catalog;
    this.#names = names;
    this.#prng = new Prng(seed);
    this.#loops = Array.from({ length: count }, () => this.#shop());
  }

  get answered(): number {
    return this.#answered;
  }

  /** Resolves after `count` more responses, while the load continues. */
  moreAnswers(count: number): Promise<void> {
    return new Promise((resolve) => this.#waiting.push({ answers: this.#answered + count, resolve }));
  }

  /** Stops buying, and resolves when every purchase has a response. */
  async goHome(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  /** The quantity bought of each toy. */
  get bought(): Readonly<Record<string, number>> {
    const bought = Object.fromEntries(this.#names.map((name) => [name, 0]));
    for (const { name, quantity, answer, isReleased } of this.#asked) {
      if (answer?.startsWith('200') === true && isReleased !== true)
        bought[name] = must(bought[name], name) + quantity;
    }
    return bought;
  }

  /** Retries every purchase, and returns the ids whose response has changed. */
  async changedAnswers(): Promise<readonly number[]> {
    const changed: number[] = [];
    for (let from = 0; from < this.#asked.length; from += 100) {
      const these = this.#asked
        .slice(from, from + 100)
        .map(async ({ answer, isReleased, ...order }, index) => {
          const told = await this.#ask(from + index, order);
          const expected = isReleased === true ? /^409/.test(told) : told === answer;
          if (!expected) changed.push(from + index);
        });
      await Promise.all(these);
    }
    return changed;
  }

  async #shop(): Promise<void> {
    while (!this.#isOver) {
      const name = must(this.#names[this.#prng.below(this.#names.length)], 'a toy');
      const id = this.#asked.length;
      const asked: Asked = { name, quantity: 1 + this.#prng.below(3) };
      this.#asked.push(asked);
      asked.answer = await this.#ask(id, asked);
      if (this.#prng.below(8) === 0 && asked.answer.startsWith('200')) {
        await untilAnswered(() => this.#catalog.release(id));
        asked.isReleased = true;
      }
      this.#answered++;
      for (const { resolve } of this.#waiting.filter(({ answers }) => answers <= this.#answered)) resolve();
      this.#waiting = this.#waiting.filter(({ answers }) => answers > this.#answered);
    }
  }

  async #ask(id: number, { name, quantity }: Pick<Asked, 'name' | 'quantity'>): Promise<string> {
    const { status, text } = await untilAnswered(() => this.#catalog.take(id, name, quantity));
    return `${status} ${text}`;
  }
}

/** Retries while the catalog is down or the outcome is unknown. */
async function untilAnswered(ask: () => Promise<ServiceResponse>): Promise<ServiceResponse> {
  for (;;) {
    const told = await ask().catch(() => undefined);
    if (told !== undefined && told.status !== 503) return told;
    await new Promise((resolve) => setTimeout(resolve, repeatMs));
  }
}
