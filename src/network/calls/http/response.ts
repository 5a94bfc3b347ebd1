import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { codingsOf, decodeWhole, responseDecompressionLimits } from './content-coding.ts';

export type ResponseHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

/** A complete HTTP response, with any status. A call fails only if it gets no response. */
export class CallResponse {
  readonly status: number;
  /** Names in lower case. */
  readonly headers: ResponseHeaders;
  /** The body as it was sent, so that it matches `headers`: compressed if Content-Encoding says so. */
  readonly bytes: Uint8Array;
  readonly #bytesMax: number;

  constructor(
    status: number,
    headers: ResponseHeaders,
    bytes: Uint8Array,
    bytesMax: number = limits.answerBytesMax,
  ) {
    this.#bytesMax = bytesMax;
    this.status = status;
    this.headers = headers;
    this.bytes = bytes;
  }

  /** The decompressed body. Throws `resource_exhausted` if it is too large, `internal` if corrupt. */
  decompressed(): Uint8Array {
    const encoding = this.headers['content-encoding'];
    if (encoding === undefined) return this.bytes;
    return decodeWhole(this.bytes, codingsOf(encoding) ?? [], responseDecompressionLimits(this.#bytesMax));
  }

  /** The decompressed body as UTF-8. */
  text(): string {
    const { buffer, byteOffset, byteLength } = this.decompressed();
    return Buffer.from(buffer, byteOffset, byteLength).toString('utf8');
  }

  /** Parses the body as JSON. Throws `internal` if it is not valid JSON. */
  json(): unknown {
    const text = this.text();
    try {
      return JSON.parse(text.charCodeAt(0) === 0xfeff ? text.slice(1) : text);
    } catch (cause) {
      const start = JSON.stringify(text.slice(0, 80));
      throw new HoldfastError('internal', `The response is not JSON: it begins with ${start}.`, { cause });
    }
  }
}
