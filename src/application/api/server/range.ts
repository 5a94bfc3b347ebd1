import type { IncomingHttpHeaders } from 'node:http';
import { type Binding, successStatusesOf } from '../contract.ts';
import type { ResponseBuilder } from './exchange.ts';

/** A range of bytes. `end` is exclusive. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Returns the `Range` header, unless `If-Range` names another version of the file (RFC 9110, 13.1.5). */
export function requestedRange(
  { method, operation }: Binding,
  { range, 'if-range': condition }: IncomingHttpHeaders,
  { chosenStatus = successStatusesOf(operation)[0], headers = {} }: ResponseBuilder,
): string | undefined {
  if (method !== 'GET' || chosenStatus !== 200) return undefined;
  if (condition === undefined) return range;

  const isWeak = String(condition).startsWith('W/');
  const isCurrent = condition === headers.etag || condition === headers['last-modified'];
  return isCurrent && !isWeak ? range : undefined;
}

/** Returns undefined for the whole file. A server may ignore a header with several ranges. */
export function parseRangeHeader(
  header: string | undefined,
  size: number,
): ByteRange | 'unsatisfiable' | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/i.exec(header ?? '') ?? [];
  const isReversed = first !== '' && last !== '' && Number(first) > Number(last);
  const isAbsent = first === '' && last === '';
  if (isAbsent || isReversed || size === 0) return undefined;

  // `bytes=-500` asks for the last 500 bytes.
  const isSuffix = first === '';
  const start = isSuffix ? Math.max(0, size - Number(last)) : Number(first);
  const end = isSuffix || last === '' ? size : Math.min(size, Number(last) + 1);
  return start < end ? { start, end } : 'unsatisfiable';
}

/** A stream cannot seek, so the bytes before the range are read and discarded. */
export async function* sliceChunks(
  chunks: AsyncIterable<Uint8Array | string>,
  { start, end }: ByteRange,
): AsyncGenerator<Uint8Array> {
  let offset = 0;
  for await (const chunk of chunks) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    if (offset + bytes.length > start) yield bytes.subarray(Math.max(0, start - offset), end - offset);
    offset += bytes.length;
    if (offset >= end) return;
  }
}
