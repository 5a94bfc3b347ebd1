import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { decodeTextFile, decodeTextFileLeniently } from '../../../foundation/text-files/index.ts';

const withUnixLineEnds = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

/** Returns a file's text with Unix line ends. */
export function decodeFileText(bytes: Buffer, file: string): string {
  try {
    return withUnixLineEnds(decodeTextFile(bytes));
  } catch (error) {
    throw new HoldfastError('invalid_argument', `${file}: ${describeError(error)}`);
  }
}

/** Decodes a file that is only examined, with replacement characters for invalid bytes. */
export const lenientTextOf = (bytes: Buffer): string => withUnixLineEnds(decodeTextFileLeniently(bytes));
