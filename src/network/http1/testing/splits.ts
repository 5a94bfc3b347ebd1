import { isDeepStrictEqual } from 'node:util';
import { type ParseResult, parseResultOf, type ReadOptions } from './messages.ts';

/** Parses the Latin-1 text whole, byte by byte and split at every offset, and expects the same outcome. */
export function readInAllSplits(text: string, options: ReadOptions = {}): ParseResult {
  const bytes = Buffer.from(text, 'latin1');
  const whole = parseResultOf([bytes], options);
  expectSameParseResult(
    whole,
    parseResultOf(
      Array.from(bytes, (byte) => Buffer.of(byte)),
      options,
    ),
    'byte by byte',
  );
  for (let at = 1; at < bytes.length; at++) {
    const parts = [bytes.subarray(0, at), bytes.subarray(at)];
    expectSameParseResult(whole, parseResultOf(parts, options), `split at ${at}`);
  }
  return whole;
}

export function expectSameParseResult(whole: ParseResult, other: ParseResult, how: string): void {
  if (isDeepStrictEqual(whole, other)) return;
  throw new Error(`Read otherwise ${how}: ${JSON.stringify(other)}\nwhole: ${JSON.stringify(whole)}`);
}
