import { it } from 'vitest';
import { checkCommandSequence } from './testing/command-sequence.ts';

it.each([0, 1, 2, 7])('each service keeps its own rows under the commands of seed %i', (seed) =>
  checkCommandSequence(seed, 4),
);
