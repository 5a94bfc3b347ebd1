import { HoldfastError } from '../../../foundation/std/index.ts';

/** Returns a file's text with Unix line ends. PowerShell's `>` writes UTF-16, with a byte order mark. */
export function decodeFileText(bytes: Buffer, file: string): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes('\0')) return text.replaceAll(/\r\n?/g, '\n');
  } catch {
    // The decoding error is ignored, because a clearer one is thrown below.
  }
  throw new HoldfastError('invalid_argument', `${file} is not UTF-8 text: save it in that encoding.`);
}
