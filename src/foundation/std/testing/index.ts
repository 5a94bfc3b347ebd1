import { Prng } from '../prng.ts';

/** The environment variable that selects a single seed to run. */
const variable = 'HOLDFAST_SEED';

/** Runs a check with many seeds. The first failure's error says how to replay that seed alone. */
export function forEachSeed(count: number, check: (prng: Prng) => void): void {
  const chosen = process.env[variable];
  const first = chosen === undefined ? 1 : Number(chosen);
  for (let seed = first; seed < first + (chosen === undefined ? count : 1); seed++) {
    try {
      check(new Prng(seed));
    } catch (error) {
      throw new Error(
        `Fails with seed ${seed}. Replay: ${variable}=${seed} npm test -- <the file of the test>`,
        {
          cause: error,
        },
      );
    }
  }
}

export function pickRandomElement<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)] as T;
}

export function shuffled<T>(prng: Prng, items: readonly T[]): T[] {
  const left = [...items];
  const result: T[] = [];
  while (left.length > 0) result.push(...left.splice(prng.below(left.length), 1));
  return result;
}

export function randomId(prng: Prng): string {
  return Buffer.from(prng.bytes(8)).toString('hex');
}

export function randomNumber(prng: Prng, most = Number.MAX_SAFE_INTEGER): number {
  return Math.floor(most ** prng.fraction());
}

export function randomText(prng: Prng): string {
  const letters = ['a', 'k', '/', '"', 'ä', '€', '😀', '\0'];
  return Array.from({ length: prng.below(90) }, () => pickRandomElement(prng, letters)).join('');
}
