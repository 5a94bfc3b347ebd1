import { pipeline, Readable, type Transform } from 'node:stream';
import * as zlib from 'node:zlib';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/** Decompresses HTTP bodies (RFC 9110, 8.4.1), always with a limit on the result. */
interface Decoder {
  stream(first: Uint8Array): Transform;
  whole(bytes: Uint8Array, options: { readonly maxOutputLength: number }): Buffer;
}

/** Some servers send `deflate` without the zlib wrapper, and browsers accept that. */
const hasZlibHeader = (bytes: Uint8Array): boolean => ((bytes[0] ?? 0) & 0x0f) === 8;

/** HTTP limits the window to 8 MB (RFC 9659). */
const zstd = { params: { [zlib.constants.ZSTD_d_windowLogMax]: 23 } };

const gzip: Decoder = { stream: () => zlib.createGunzip(), whole: zlib.gunzipSync };

const decoders = new Map<string, Decoder>([
  ['gzip', gzip],
  ['x-gzip', gzip],
  [
    'deflate',
    {
      stream: (first) => (hasZlibHeader(first) ? zlib.createInflate() : zlib.createInflateRaw()),
      whole: (bytes, options) =>
        (hasZlibHeader(bytes) ? zlib.inflateSync : zlib.inflateRawSync)(bytes, options),
    },
  ],
  ['br', { stream: () => zlib.createBrotliDecompress(), whole: zlib.brotliDecompressSync }],
  [
    'zstd',
    {
      stream: () => zlib.createZstdDecompress(zstd),
      whole: (bytes, options) => zlib.zstdDecompressSync(bytes, { ...zstd, ...options }),
    },
  ],
]);

/** @internal The supported codings, in the form of Accept-Encoding. */
export const contentCodings = 'gzip, deflate, br, zstd';

/**
 * The codings in a Content-Encoding, in the order in which to undo them. Undefined if one is unsupported.
 * @internal
 */
export function codingsOf(header: string | readonly string[] | undefined): readonly string[] | undefined {
  if (header === undefined) return [];
  const names = String(header)
    .toLowerCase()
    .split(/[\s,]+/);
  const codings = names.filter((name) => name !== '' && name !== 'identity').reverse();
  const isSupported =
    codings.length <= limits.contentCodingsMax && codings.every((name) => decoders.has(name));
  return isSupported ? codings : undefined;
}

/** The size limit and the errors of decoding, which the reader of the body supplies. */
export interface DecompressionLimits {
  /** The size limit of the output of each decompression stage. */
  readonly bytesMax: number;
  tooLarge(): Error;
  corrupt(coding: string, cause: unknown): Error;
}

/** @internal */
export function decodeWhole(
  bytes: Uint8Array,
  codings: readonly string[],
  terms: DecompressionLimits,
): Uint8Array {
  const maxOutputLength = Math.min(terms.bytesMax, 2 ** 31);
  return codings.reduce((encoded, coding) => {
    try {
      return encoded.length === 0
        ? encoded
        : (decoders.get(coding) as Decoder).whole(encoded, { maxOutputLength });
    } catch (cause) {
      const isTooLarge = (cause as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
      throw isTooLarge ? terms.tooLarge() : terms.corrupt(coding, cause);
    }
  }, bytes);
}

type Chunks = AsyncIterable<Uint8Array>;

/** Reads `source` only as the result is read. Errors of the source are thrown as they are. */
export function decompressBodyStream(
  source: Chunks,
  codings: readonly string[],
  terms: DecompressionLimits,
): Chunks {
  return codings.reduce((encoded, coding) => decodeOne(encoded, coding, terms), source);
}

async function* decodeOne(
  source: Chunks,
  coding: string,
  terms: DecompressionLimits,
): AsyncGenerator<Uint8Array> {
  const chunks = source[Symbol.asyncIterator]();
  const first = await chunks.next();
  // An empty body needs no decoding, whatever its Content-Encoding.
  if (first.done === true) return;
  const decoder = (decoders.get(coding) as Decoder).stream(first.value);
  decoder.write(first.value);
  const rest = Readable.from({ [Symbol.asyncIterator]: () => chunks });
  let sourceError: unknown;
  rest.once('error', (error) => {
    if (!decoder.destroyed) sourceError = error;
  });
  pipeline(rest, decoder, () => {});
  let bytes = 0;
  try {
    for await (const chunk of decoder) {
      bytes += chunk.length;
      if (bytes > terms.bytesMax) break;
      yield chunk;
    }
  } catch (cause) {
    throw sourceError ?? terms.corrupt(coding, cause);
  }
  if (bytes > terms.bytesMax) throw terms.tooLarge();
}

/** Returns the size limit and the errors for decoding a response body. */
export function responseDecompressionLimits(bytesMax: number): DecompressionLimits {
  return {
    bytesMax,
    tooLarge: () => responseTooLargeError('The decompressed response', bytesMax),
    corrupt: (coding, cause) =>
      new HoldfastError('internal', `The response is not valid ${coding} data.`, { cause }),
  };
}

export function responseTooLargeError(what: string, bytesMax: number): HoldfastError {
  const text = `${what} is larger than ${bytesMax} bytes. Raise the call's responseBytesMax to accept it.`;
  return new HoldfastError('resource_exhausted', text, { retryable: false, mayHaveExecuted: true });
}
