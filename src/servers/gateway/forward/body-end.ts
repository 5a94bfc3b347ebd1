import { ignore } from '../../../foundation/std/index.ts';
import {
  ChunkReader,
  chunkedBodyLength,
  httpHeadIncomplete,
  httpHeadInvalid,
  limits,
  type ParseProblem,
  untilCloseBodyLength,
} from '../../../network/http1/index.ts';
import { gatewayHeaderNameTable } from './headers.ts';

/**
 * Finds where a body ends in the bytes of its connection; the bytes themselves are passed on as they came.
 */
export class BodyEndDetector {
  /** The remaining bytes, `chunkedBodyLength` or `untilCloseBodyLength`. It is 0 once the body has ended. */
  #left = 0;
  #chunks: ChunkReader | undefined;

  get hasCome(): boolean {
    return this.#left === 0;
  }

  get problem(): ParseProblem | undefined {
    return this.#chunks?.problem;
  }

  begin(length: number): void {
    this.#left = length;
    if (length !== chunkedBodyLength) return;
    this.#chunks ??= new ChunkReader(gatewayHeaderNameTable, limits);
    this.#chunks.reset();
  }

  /**
   * Consumes body bytes. Returns the offset at which the body ends, `httpHeadIncomplete` or
   * `httpHeadInvalid`, like `HttpHeadParser.take`. `onData` gets the data of chunks without their framing.
   */
  take(bytes: Buffer, from: number, onData: (data: Buffer) => void = ignore): number {
    if (this.#left === untilCloseBodyLength) return httpHeadIncomplete;
    if (this.#left === chunkedBodyLength) {
      const end = (this.#chunks as ChunkReader).take(bytes, from, onData);
      if (end !== httpHeadIncomplete && end !== httpHeadInvalid) this.#left = 0;
      return end;
    }
    const end = Math.min(bytes.length, from + this.#left);
    this.#left -= end - from;
    return this.#left === 0 ? end : httpHeadIncomplete;
  }
}
