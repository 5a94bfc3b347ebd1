import { didYouMean } from '../../foundation/std/index.ts';

/** Formats a count with its noun: `1 job`, `2 jobs`. */
export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** Returns a sentence to append that suggests the nearest name, or lists all if none is near. */
export const suggestName = (name: string, names: readonly string[]): string =>
  didYouMean(name, names) || ` There are: ${[...new Set(names)].join(', ')}.`;
