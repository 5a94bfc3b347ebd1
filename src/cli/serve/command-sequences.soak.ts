import { inject, it } from 'vitest';
import { checkCommandSequence } from './testing/command-sequence.ts';

const seeds = Array.from({ length: inject('isFull') ? 200 : 16 }, (_, index) => 8 + index);

it.each(seeds)(
  'each service keeps its own rows under the commands of seed %i',
  (seed) => checkCommandSequence(seed, 7),
  240_000,
);
