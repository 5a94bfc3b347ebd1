import { isDeepStrictEqual } from 'node:util';
import { type HttpParseTestOptions, type HttpParseTestResult, parseHttpChunks } from './messages.ts';

/** Parses the Latin-1 text whole, byte by byte and split at every offset, and expects the same outcome. */
export function parseAtEveryChunkBoundary(
  text: string,
  options: HttpParseTestOptions = {},
): HttpParseTestResult {
  const bytes = Buffer.from(text, 'latin1');
  const whole = parseHttpChunks([bytes], options);
  expectSameParseResult(
    whole,
    parseHttpChunks(
      Array.from(bytes, (byte) => Buffer.of(byte)),
      options,
    ),
    'byte by byte',
  );
  for (let at = 1; at < bytes.length; at++) {
    const parts = [bytes.subarray(0, at), bytes.subarray(at)];
    expectSameParseResult(whole, parseHttpChunks(parts, options), `split at ${at}`);
  }
  return whole;
}

export function expectSameParseResult(
  whole: HttpParseTestResult,
  other: HttpParseTestResult,
  how: string,
): void {
  if (isDeepStrictEqual(whole, other)) return;
  throw new Error(`Read otherwise ${how}: ${JSON.stringify(other)}\nwhole: ${JSON.stringify(whole)}`);
}
