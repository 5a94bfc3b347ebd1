import { inject, it } from 'vitest';
import { expectResultToSurvive } from './testing/explore.ts';
import { plainPrograms } from './testing/plain-programs.ts';

const names = Object.keys(plainPrograms);
const rounds = inject('isFull') ? 30 : 3;
const samples = names.flatMap((name, index) =>
  Array.from({ length: rounds }, (_, round) => [name, 100 * index + round]),
);

it.each(samples)('finds the %s in disguise %i, and passes its correction', (name, seed) =>
  expectResultToSurvive(name, seed),
);
