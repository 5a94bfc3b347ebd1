import { HoldfastError } from '../../../foundation/std/index.ts';

/** PowerShell's `>` writes UTF-16, with a byte order mark. */
const encodingOf = (bytes: Buffer): string =>
  ({ fffe: 'utf-16le', feff: 'utf-16be' })[bytes.toString('hex', 0, 2)] ?? 'utf-8';

const withUnixLineEnds = (text: string): string => text.replaceAll(/\r\n?/g, '\n');

/** Returns a file's text with Unix line ends. */
export function decodeFileText(bytes: Buffer, file: string): string {
  try {
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    if (!text.includes('\0')) return withUnixLineEnds(text);
  } catch {
    // The decoding error is ignored, because a clearer one is thrown below.
  }
  throw new HoldfastError('invalid_argument', `${file} is not UTF-8 text: save it in that encoding.`);
}

/** Decodes a file that is only examined, with replacement characters for invalid bytes. */
export const lenientTextOf = (bytes: Buffer): string =>
  withUnixLineEnds(new TextDecoder(encodingOf(bytes)).decode(bytes));
