import { headerFieldCodes } from './field-names.ts';
import type { HttpHeadParser } from './head.ts';

/** The body length that stands for a chunked body. */
export const chunkedBodyLengthSentinel = -1;
/** The length of a response body that ends when the connection closes. */
export const untilCloseBodyLengthSentinel = -2;

export const invalidContentLengthMessage =
  'Content-Length must be there once, and be a whole number without leading zeros.';
export const invalidTransferEncodingMessage = 'Transfer-Encoding must be there once, and be "chunked".';

/**
 * Parses a Content-Length of decimal digits only. Parsers disagree on `+5`, `0x5`, `5, 5` and an empty value,
 * and some read `010` as eight.
 */
export function parseContentLength(value: string): number | undefined {
  const { length } = value;
  if (length === 0 || length > 15 || (length > 1 && value.charCodeAt(0) === 0x30)) return undefined;
  let total = 0;
  for (let index = 0; index < length; index++) {
    const digit = value.charCodeAt(index) - 0x30;
    if (digit < 0 || digit > 9) return undefined;
    total = total * 10 + digit;
  }
  return total;
}

/**
 * Whether this Transfer-Encoding is exactly `chunked`. A tab is not allowed: white space is forwarded
 * unchanged, and node:http treats a tab as part of the coding.
 */
export function isChunked(head: HttpHeadParser, index: number): boolean {
  return head.valueAt(index).toLowerCase() === 'chunked' && !head.hasTabAt(index);
}

/** The options of `Connection`, as bits, because the header may be repeated. */
export const connectionOptionBits = { close: 1, keepAlive: 2, upgrade: 4 } as const;

/**
 * Parses one Connection header, and marks the headers that it names as hop-by-hop. Headers that this parser
 * interprets, such as Host, cannot be removed that way.
 */
export function parseConnectionHeader(head: HttpHeadParser, value: string): number {
  if (value === 'keep-alive') return connectionOptionBits.keepAlive;
  if (value === 'close') return connectionOptionBits.close;
  const options = value.toLowerCase().split(',');
  const names = new Set(options.map((option) => option.trim()));
  for (let index = 0; index < head.fieldCount; index++) {
    if (head.codeAt(index) === headerFieldCodes.ordinary && names.has(head.nameAt(index)))
      head.recode(index, headerFieldCodes.hop);
  }
  return (
    (names.has('close') ? connectionOptionBits.close : 0) |
    (names.has('keep-alive') ? connectionOptionBits.keepAlive : 0) |
    (names.has('upgrade') ? connectionOptionBits.upgrade : 0)
  );
}

/** `close` takes precedence over `keep-alive` (RFC 9112, 9.3). */
export function isPersistentConnection(options: number, isHttp10: boolean): boolean {
  return (
    (options & connectionOptionBits.close) === 0 &&
    (!isHttp10 || (options & connectionOptionBits.keepAlive) !== 0)
  );
}
