import { type HeaderNameMatcher, headerFieldCodes } from './field-names.ts';
import {
  chunkedBodyLengthSentinel,
  invalidContentLengthMessage,
  invalidTransferEncodingMessage,
  isChunked,
  isPersistentConnection,
  parseConnectionHeader,
  parseContentLength,
  untilCloseBodyLengthSentinel,
} from './framing.ts';
import { HttpHeadParser, httpHeadIncomplete, httpHeadInvalid } from './head.ts';
import type { Http1Limits } from './limits.ts';
import { badRequestProblem, type HttpParseProblem } from './problem.ts';

const statusLine = /^HTTP\/1\.([01]) ([1-9]\d\d)(?: |$)/;

/**
 * Parses successive response heads, as strictly as requests, and determines where each body ends (RFC 9112,
 * 6.3).
 */
export class HttpResponseHeadReader {
  readonly head: HttpHeadParser;
  status = 0;
  /** The body length in bytes, `chunkedBodyLengthSentinel` or `untilCloseBodyLengthSentinel`. */
  bodyLength = 0;
  /** Whether the server goes on using the connection. */
  isKeptAlive = true;
  problem: HttpParseProblem | undefined;

  constructor(names: HeaderNameMatcher, limits: Http1Limits) {
    this.head = new HttpHeadParser(names, limits, 'response');
  }

  /** As `HttpHeadParser.take`. `method` is that of the request. */
  take(bytes: Buffer, from: number, method: string): number {
    const end = this.head.take(bytes, from);
    if (end === httpHeadIncomplete) return httpHeadIncomplete;
    this.problem = end === httpHeadInvalid ? this.head.problem : this.#read(method);
    return this.problem === undefined ? end : httpHeadInvalid;
  }

  /** Resets the reader for the next response. */
  reset(): void {
    this.head.reset();
  }

  #read(method: string): HttpParseProblem | undefined {
    const { head } = this;
    const [, minor, status] = statusLine.exec(head.text.slice(0, head.lineLength)) ?? [];
    if (status === undefined) return badRequestProblem('The first line is not a status line.');
    const isHttp10 = minor === '0';
    this.status = Number(status);

    let length: number | undefined;
    let hasCoding = false;
    let options = 0;
    for (let index = 0; index < head.fieldCount; index++) {
      const code = head.codeAt(index);
      if (code < headerFieldCodes.contentLength || code > headerFieldCodes.connection) continue;
      const value = head.valueAt(index);
      if (code === headerFieldCodes.contentLength) {
        if (length !== undefined) return badRequestProblem(invalidContentLengthMessage);
        length = parseContentLength(value);
        if (length === undefined) return badRequestProblem(invalidContentLengthMessage);
      } else if (code === headerFieldCodes.transferEncoding) {
        if (hasCoding || !isChunked(head, index)) return badRequestProblem(invalidTransferEncodingMessage);
        hasCoding = true;
      } else {
        options |= parseConnectionHeader(head, value);
      }
    }

    if (hasCoding && (length !== undefined || isHttp10))
      return badRequestProblem(invalidTransferEncodingMessage);
    const isNeverWithBody = this.status < 200 || this.status === 204;
    const isBodiless = isNeverWithBody || method === 'HEAD' || this.status === 304;
    this.bodyLength = isBodiless
      ? 0
      : hasCoding
        ? chunkedBodyLengthSentinel
        : (length ?? untilCloseBodyLengthSentinel);

    // The connection is not reused if the server declares a body where none is allowed: sending it would
    // corrupt the next response.
    const isDoubtful = isNeverWithBody && (hasCoding || (length ?? 0) > 0);
    this.isKeptAlive =
      isPersistentConnection(options, isHttp10) &&
      this.bodyLength !== untilCloseBodyLengthSentinel &&
      !isDoubtful;
    return undefined;
  }
}
