import { createRequire } from 'node:module';
import type * as Encoding from '@exodus/bytes/encoding-lite.js';

// Importing `holdfast` must load no package.
const loadEncoding = (): typeof Encoding =>
  createRequire(import.meta.url)('@exodus/bytes/encoding-lite.js');

/**
 * Decodes a file that a user has saved, as its byte order mark says and otherwise as UTF-8. Throws an Error
 * for invalid bytes and for NUL. Its message names the line, and the caller adds the file.
 */
export function decodeTextFile(bytes: Uint8Array): string {
  const { getBOMEncoding, TextDecoder } = loadEncoding();

  let text: string;
  try {
    text = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw notTextError(bytes);
  }

  if (text.includes('\0')) throw notTextError(bytes);
  return text;
}

/** @internal Like `decodeTextFile`, for a file that is only examined. Invalid bytes become U+FFFD. */
export const decodeTextFileLeniently = (bytes: Uint8Array): string =>
  loadEncoding().legacyHookDecode(bytes);

function notTextError(bytes: Uint8Array): Error {
  const lines = decodeTextFileLeniently(bytes).split(/\r\n?|\n/);
  const index = lines.findIndex((line) => line.includes('\ufffd') || line.includes('\0'));
  return new Error(`line ${index + 1} is not UTF-8 text: save it as UTF-8.`);
}
