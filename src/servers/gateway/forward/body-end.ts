import { ignore } from '../../../foundation/std/index.ts';
import {
  ChunkedBodyDecoder,
  chunkedBodyLengthSentinel,
  type HttpParseProblem,
  httpHeadIncomplete,
  httpHeadInvalid,
  limits,
  untilCloseBodyLengthSentinel,
} from '../../../network/http1/index.ts';
import { gatewayHeaderNameTable } from './headers.ts';

/**
 * Finds where a body ends in the bytes of its connection; the bytes themselves are passed on as they came.
 */
export class HttpBodyEndDetector {
  /**
   * The remaining bytes, `chunkedBodyLengthSentinel` or `untilCloseBodyLengthSentinel`. It is 0 once the body
   * has ended.
   */
  #left = 0;
  #chunks: ChunkedBodyDecoder | undefined;

  get hasCome(): boolean {
    return this.#left === 0;
  }

  get problem(): HttpParseProblem | undefined {
    return this.#chunks?.problem;
  }

  begin(length: number): void {
    this.#left = length;
    if (length !== chunkedBodyLengthSentinel) return;
    this.#chunks ??= new ChunkedBodyDecoder(gatewayHeaderNameTable, limits);
    this.#chunks.reset();
  }

  /**
   * Consumes body bytes. Returns the offset at which the body ends, `httpHeadIncomplete` or
   * `httpHeadInvalid`, like `HttpHeadParser.take`. `onData` gets the data of chunks without their framing.
   */
  take(bytes: Buffer, from: number, onData: (data: Buffer) => void = ignore): number {
    if (this.#left === untilCloseBodyLengthSentinel) return httpHeadIncomplete;
    if (this.#left === chunkedBodyLengthSentinel) {
      const end = (this.#chunks as ChunkedBodyDecoder).take(bytes, from, onData);
      if (end !== httpHeadIncomplete && end !== httpHeadInvalid) this.#left = 0;
      return end;
    }
    const end = Math.min(bytes.length, from + this.#left);
    this.#left -= end - from;
    return this.#left === 0 ? end : httpHeadIncomplete;
  }
}
