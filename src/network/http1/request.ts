import { isAuthority } from '../../foundation/std/index.ts';
import { type HeaderNameMatcher, headerFieldCodes } from './field-names.ts';
import {
  chunkedBodyLengthSentinel,
  connectionOptionBits,
  invalidContentLengthMessage,
  invalidTransferEncodingMessage,
  isChunked,
  isPersistentConnection,
  parseConnectionHeader,
  parseContentLength,
} from './framing.ts';
import { HttpHeadParser, httpHeadIncomplete, httpHeadInvalid } from './head.ts';
import type { Http1Limits } from './limits.ts';
import { badRequestProblem, type HttpParseProblem } from './problem.ts';
import { httpMethodLengthOf, parseNonOriginFormTarget } from './request-line.ts';

/**
 * Parses the successive request heads of a connection, and determines where each body ends (RFC 9112, 6.3).
 */
export class HttpRequestHeadReader {
  readonly head: HttpHeadParser;
  method = '';
  /** The target in origin form (converted from absolute form), `*`, or the authority of a CONNECT. */
  target = '';
  isHttp10 = false;
  /** The body length in bytes, or `chunkedBodyLengthSentinel`. */
  bodyLength = 0;
  /** The host of an absolute-form target, or else the Host header. An HTTP/1.0 request may have neither. */
  host: string | undefined;
  /** Whether the client wants to go on using the connection. */
  isKeptAlive = true;
  /** The protocol to switch to, in lower case. */
  upgrade: string | undefined;
  /** The client may wait for 100 Continue before it sends the body. */
  expectsContinue = false;
  problem: HttpParseProblem | undefined;

  constructor(names: HeaderNameMatcher, limits: Http1Limits) {
    this.head = new HttpHeadParser(names, limits, 'request');
  }

  /** Like `HttpHeadParser.take`. Once a head is complete, this reader's fields describe that request. */
  take(bytes: Buffer, from: number): number {
    const end = this.head.take(bytes, from);
    if (end === httpHeadIncomplete) return httpHeadIncomplete;
    this.problem =
      end === httpHeadInvalid
        ? this.head.problem
        : (this.#readLine() ?? this.#readFields() ?? this.#readTarget());
    return this.problem === undefined ? end : httpHeadInvalid;
  }

  /** Resets the reader for the next request. */
  reset(): void {
    this.head.reset();
  }

  #readLine(): HttpParseProblem | undefined {
    const { text, lineLength } = this.head;
    const targetEnd = lineLength - ' HTTP/1.1'.length;
    const methodLength = httpMethodLengthOf(text, targetEnd);
    if (methodLength === 0) {
      return badRequestProblem(
        'The first line is not a request: it has a method, an address and HTTP/1.1.',
      );
    }
    if (!text.startsWith('1.', lineLength - 3)) {
      return { status: 505, message: 'Only HTTP/1.1 and HTTP/1.0 are spoken here.' };
    }
    this.method = text.slice(0, methodLength);
    this.target = text.slice(methodLength + 1, targetEnd);
    this.isHttp10 = text.charCodeAt(lineLength - 1) === 0x30;
    return undefined;
  }

  #readFields(): HttpParseProblem | undefined {
    const { head } = this;
    this.host = undefined;
    let length: number | undefined;
    let hasCoding = false;
    let options = 0;
    let upgrade: string | undefined;
    let expects = false;

    for (let index = 0; index < head.fieldCount; index++) {
      const code = head.codeAt(index);
      if (code < headerFieldCodes.host || code > headerFieldCodes.expect) continue;
      const value = head.valueAt(index);
      switch (code) {
        case headerFieldCodes.host:
          if (this.host !== undefined) return badRequestProblem('There is more than one Host.');
          if (!isAuthority(value))
            return badRequestProblem('Host is not a host name with an optional port.');
          this.host = value;
          break;
        case headerFieldCodes.contentLength:
          if (length !== undefined) return badRequestProblem(invalidContentLengthMessage);
          length = parseContentLength(value);
          if (length === undefined) return badRequestProblem(invalidContentLengthMessage);
          break;
        case headerFieldCodes.transferEncoding:
          if (hasCoding || !isChunked(head, index))
            return badRequestProblem(invalidTransferEncodingMessage);
          hasCoding = true;
          break;
        case headerFieldCodes.connection:
          options |= parseConnectionHeader(head, value);
          break;
        case headerFieldCodes.upgrade:
          upgrade = value.toLowerCase();
          break;
        default:
          expects = value.toLowerCase() === '100-continue';
      }
    }

    if (this.host === undefined && !this.isHttp10) return badRequestProblem('Host is missing.');
    // A request with both Transfer-Encoding and Content-Length is rejected, because two parsers might each
    // trust a different one, which allows request smuggling (RFC 9112, 6.1 and 11.2).
    if (hasCoding && length !== undefined) {
      return badRequestProblem('There is both a Content-Length and a Transfer-Encoding.');
    }
    if (hasCoding && this.isHttp10) return badRequestProblem('HTTP/1.0 knows no Transfer-Encoding.');

    this.bodyLength = hasCoding ? chunkedBodyLengthSentinel : (length ?? 0);
    this.isKeptAlive = isPersistentConnection(options, this.isHttp10);
    // Neither Upgrade nor Expect applies to HTTP/1.0 (RFC 9110, 7.8 and 10.1.1).
    this.upgrade = (options & connectionOptionBits.upgrade) !== 0 && !this.isHttp10 ? upgrade : undefined;
    this.expectsContinue = expects && this.bodyLength !== 0 && !this.isHttp10;
    return undefined;
  }

  #readTarget(): HttpParseProblem | undefined {
    if (this.target.startsWith('/')) return undefined;
    const read = parseNonOriginFormTarget(this.method, this.target);
    if ('status' in read) return read;
    this.target = read.target;
    // An absolute-form target overrides the Host header (RFC 9112, 3.2.2).
    this.host = read.host ?? this.host;
    return undefined;
  }
}
