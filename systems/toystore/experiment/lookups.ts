import type { ExperimentContext, StepObservation } from 'holdfast/topology';
import { cacheStatusHeader } from '../wire.ts';
import { readCache } from './picture.ts';

export interface ShopResponse<Data> {
  readonly data: Data;
  readonly error: { readonly message: string };
}

interface Lookup {
  readonly text: string;
  /** `hit` or `miss`, or null if the front end has no cache. */
  readonly cache: string | null;
}

/** As many toys as the cache holds by default, and one more. */
const fillers = [
  'Tux',
  'Uno',
  'Clue',
  'Lego',
  'Chess',
  'Barbie',
  'Bubbles',
  'Frisbee',
  'Twister',
  'Elephant',
];
const newcomers = ['Kite', ...fillers];

const withoutCache = 'The front end has no cache, because it runs with CACHE=off.';

export async function lookUp(
  toy: string,
  context: ExperimentContext,
  { isRoutine = false } = {},
): Promise<Lookup> {
  const url = `${context.addressOf('toystore')}/products/${toy}`;
  const { status, headers, body } = await context.send<ShopResponse<{ quantity: number }>>({
    url,
    isRoutine,
  });
  if (body.data === undefined)
    throw new Error(`The lookup of ${toy} got ${status}: ${body.error?.message}`);

  const cache = headers.get(cacheStatusHeader);
  const stock = `${body.data.quantity} in stock`;
  return { text: cache === null ? `${stock}.` : `${stock} (cache ${cache}).`, cache };
}

export async function showHit(toy: string, context: ExperimentContext): Promise<StepObservation> {
  const first = await lookUp(toy, context);
  const second = await lookUp(toy, context);

  const text = `${first.text} ${second.text}`;
  if (second.cache === null) return { text: `${text} ${withoutCache}`, isAsExpected: false };
  return { text, isAsExpected: second.cache === 'hit' };
}

/** Fills the cache, uses the toy that is next to be evicted, and then looks up one that is not cached. */
export async function showEviction(context: ExperimentContext): Promise<StepObservation> {
  for (const toy of fillers) {
    const { cache } = await lookUp(toy, context, { isRoutine: true });
    if (cache === null) return { text: withoutCache, isAsExpected: false };
  }

  const before = await cachedToys(context);
  const [oldest, secondOldest] = before.toReversed();
  const newcomer = newcomers.find((toy) => !before.includes(toy));
  if (oldest === undefined || secondOldest === undefined || newcomer === undefined) {
    return wrongSize(before);
  }

  await lookUp(oldest, context);
  await lookUp(newcomer, context);
  const after = await cachedToys(context);
  const evicted = before.filter((toy) => !after.includes(toy));
  if (evicted.length === 0) return wrongSize(after);

  const text = `${oldest} was used again, and then ${newcomer} evicted ${evicted.join(' and ')}.`;
  const isAsExpected = evicted.length === 1 && evicted[0] === secondOldest;
  return {
    text: isAsExpected ? text : `${text} The least recently used was ${secondOldest}.`,
    isAsExpected,
  };
}

/** The most recently used comes first. */
async function cachedToys(context: ExperimentContext): Promise<readonly string[]> {
  const cache = await readCache(context);
  if (cache === undefined) throw new Error('The front end does not say what it has cached.');
  return cache.held;
}

const wrongSize = (held: readonly string[]): StepObservation => ({
  text: `The cache holds ${held.length} of the toys. CACHE_SIZE must be from 2 to ${fillers.length}.`,
  isAsExpected: false,
});
