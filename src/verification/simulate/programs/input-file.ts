import { readFileSync, statSync } from 'node:fs';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from './limits.ts';

export function throwInvalidInputFile(file: string, problem: string): never {
  throw new HoldfastError('invalid_argument', `${file} ${problem}`);
}

/** Reads a file that the user named, in UTF-8 or, as PowerShell saves it, in UTF-16. */
export function readInputFile(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile())
    throwInvalidInputFile(file, 'is not a file. Give the path of a file on this machine.');
  if (stats.size > limits.fileBytesMax) {
    throwInvalidInputFile(file, `is larger than ${limits.fileBytesMax / 2 ** 20} MiB. Save a smaller one.`);
  }

  const bytes = readFileSync(file);
  const byteOrderMark = bytes.toString('hex', 0, 2);
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[byteOrderMark] ?? 'utf-8';
  return new TextDecoder(encoding).decode(bytes);
}
