import { readFileSync, statSync } from 'node:fs';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { decodeTextFile, decodeTextFileLeniently } from '../../../foundation/text-files/index.ts';
import { limits } from './limits.ts';

export function throwInvalidInputFile(file: string, problem: string): never {
  throw new HoldfastError('invalid_argument', `${file} ${problem}`);
}

/** How a file of another format begins, and what to tell the user who has named one. */
type OtherFormat = readonly [start: RegExp, problem: string];

/** Reads a text file that the user named. */
export function readInputFile(file: string, otherFormats: readonly OtherFormat[] = []): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile())
    throwInvalidInputFile(file, 'is not a file. Give the path of a file on this machine.');
  if (stats.size > limits.fileBytesMax) {
    throwInvalidInputFile(file, `is larger than ${limits.fileBytesMax / 2 ** 20} MiB. Save a smaller one.`);
  }

  const bytes = readFileSync(file);
  for (const [start, problem] of otherFormats) {
    if (start.test(decodeTextFileLeniently(bytes).trimStart())) throwInvalidInputFile(file, problem);
  }

  try {
    return decodeTextFile(bytes);
  } catch (error) {
    throwInvalidInputFile(file, `cannot be read: ${describeError(error)}`);
  }
}
