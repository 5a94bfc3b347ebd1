import { codeOfGrpcStatus, type ErrorCode, HoldfastError } from '../../foundation/std/index.ts';
import { type Compression, compress, decompress } from './compression.ts';
import { limits } from './limits.ts';

/**
 * The gRPC over HTTP/2 wire format (github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md): length-prefixed
 * messages, timeouts, and the status in trailers. @internal
 */
export const contentType = 'application/grpc+proto';

const prefixBytes = 5;

/**
 * One message with its prefix: a flag byte (1: compressed) and its length in four bytes, big endian.
 * @internal
 */
export function frameOf(message: Uint8Array): Buffer {
  return framed(0, message);
}

/** @internal As `frameOf`, for a call whose `grpc-encoding` is `compression`. */
export function compressedFrameOf(message: Uint8Array, compression: Compression | undefined): Buffer {
  if (compression === undefined || message.length < limits.compressedBytesMin) return framed(0, message);
  const compressed = compress(message, compression);
  return compressed.length < message.length ? framed(1, compressed) : framed(0, message);
}

function framed(flag: 0 | 1, message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame[0] = flag;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

/** Splits the bytes of a call into messages. */
export interface GrpcMessageReader {
  /** The sender's `grpc-encoding`; set before the first chunk. */
  encoding?: unknown;
  push(chunk: Buffer): readonly Buffer[];
  /** The buffered bytes of an incomplete message. */
  readonly unfinishedBytes: number;
}

/** @internal Passes bytes through unparsed, for proxies: compressed or not, and of any length. */
export const uncut: GrpcMessageReader = { push: (chunk) => [chunk], unfinishedBytes: 0 };

/**
 * Cuts a byte stream into messages. Chunks of an unfinished message are kept as they came and joined once,
 * so that the work is linear however small they are. Throws a HoldfastError on a frame that is not allowed.
 * @internal
 */
export class FrameReader implements GrpcMessageReader {
  encoding: unknown;
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** The bytes needed to make progress: the next prefix, or the whole next message. */
  #wantedBytes = prefixBytes;

  /** Returns the messages that this chunk completes, in order. */
  push(chunk: Buffer): Buffer[] {
    const messages: Buffer[] = [];
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#wantedBytes) return messages;
    let pending = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks, this.#bytes);
    this.#wantedBytes = prefixBytes;
    while (pending.length >= prefixBytes) {
      const end = prefixBytes + lengthIn(pending);
      if (pending.length < end) {
        this.#wantedBytes = end;
        break;
      }
      const message = pending.subarray(prefixBytes, end);
      messages.push(pending[0] === 0 ? message : decompress(message, this.encoding));
      pending = pending.subarray(end);
    }
    this.#chunks = pending.length === 0 ? [] : [pending];
    this.#bytes = pending.length;
    return messages;
  }

  get unfinishedBytes(): number {
    return this.#bytes;
  }
}

function lengthIn(frame: Buffer): number {
  const flag = frame[0];
  if (flag !== 0 && flag !== 1) {
    throw new HoldfastError('internal', `The compressed flag of a message must be 0 or 1, not ${flag}.`);
  }
  const length = frame.readUInt32BE(1);
  if (length > limits.messageBytesMax) {
    const text = `A message of ${length} bytes is over the limit of ${limits.messageBytesMax}.`;
    throw new HoldfastError('resource_exhausted', text, { retryable: false });
  }
  return length;
}

const unitsMs: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 0.001,
  n: 0.000001,
};

/**
 * Parses `grpc-timeout` to milliseconds: `100m` is 100. Returns undefined unless the value is at most eight
 * digits and a unit. @internal
 */
export function parseTimeout(value: unknown): number | undefined {
  if (typeof value !== 'string' || !/^\d{1,8}[HMSmun]$/.test(value)) return undefined;
  return Number(value.slice(0, -1)) * (unitsMs[value.slice(-1)] as number);
}

/** @internal */
export function formatTimeout(remainingMs: number): string {
  const wholeMs = Math.max(1, Math.floor(remainingMs));
  return wholeMs < 100_000_000 ? `${wholeMs}m` : `${Math.floor(wholeMs / 1_000)}S`;
}

/**
 * Percent-encodes `%` and everything that is not printable ASCII. A message that is too long is truncated at
 * a character boundary.
 */
export function encodeGrpcStatusMessage(message: string): string {
  const wellFormed = message.toWellFormed();
  const encoded = percentEncode(wellFormed);
  if (encoded.length <= limits.statusMessageLengthMax) return encoded;
  let cut = '';
  for (const character of wellFormed) {
    const next = cut + percentEncode(character);
    if (next.length > limits.statusMessageLengthMax) break;
    cut = next;
  }
  return cut;
}

function percentEncode(text: string): string {
  return encodeURIComponent(text).replace(
    /%20|%2C|%3A|%2F|%3D|%40|%22|%3B|%3F|%23|%7B|%7D|%5B|%5D|%3C|%3E|%2B|%26|%24/g,
    decodeURIComponent,
  );
}

/** Decodes a status message. Invalid percent-encoding is returned unchanged. */
export function decodeGrpcStatusMessage(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    return value;
  }
}

/** The code for an HTTP status that came without a grpc-status (grpc/doc/http-grpc-status-mapping.md). */
export function grpcErrorCodeOfHttpStatus(status: number): ErrorCode {
  if (status === 400) return 'internal';
  if (status === 401) return 'unauthenticated';
  if (status === 403) return 'permission_denied';
  if (status === 404) return 'unimplemented';
  return status === 429 || (status >= 502 && status <= 504) ? 'unavailable' : 'unknown';
}

/** The trailer with the retry delay in milliseconds (gRFC A6). */
export const grpcRetryPushbackHeader = 'grpc-retry-pushback-ms';

/** @internal */
export interface Status {
  readonly status: number;
  readonly message: string;
  readonly retryAfterMs?: number | undefined;
}

/** The status in trailers or in a trailers-only response; undefined when there is none. */
export function grpcStatusFromHeaders(headers: Readonly<Record<string, unknown>>): Status | undefined {
  const value = headers['grpc-status'];
  if (value === undefined) return undefined;
  const message = headers['grpc-message'];
  return {
    status: typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : 2,
    message: typeof message === 'string' ? decodeGrpcStatusMessage(message) : '',
    retryAfterMs: wholeMs(headers[grpcRetryPushbackHeader]),
  };
}

function wholeMs(value: unknown): number | undefined {
  return typeof value === 'string' && /^\d{1,9}$/.test(value) ? Number(value) : undefined;
}

/** The headers that carry an error as a call's status. */
export function grpcStatusHeaders(error: HoldfastError): Record<string, string> {
  const fields: Record<string, string> = {
    'grpc-status': String(error.grpcStatus),
    'grpc-message': encodeGrpcStatusMessage(error.message),
  };
  if (error.retryAfterMs !== undefined)
    fields[grpcRetryPushbackHeader] = String(Math.ceil(error.retryAfterMs));
  return fields;
}

/** @internal Converts a status to an error. The peer saw the call, so it may have had an effect. */
export function errorOf(status: Status, answeredBy: string): HoldfastError {
  const code = codeOfGrpcStatus(status.status);
  const text = status.message === '' ? `${answeredBy} responded with status ${code}.` : status.message;
  const { retryAfterMs } = status;
  return new HoldfastError(code, text, {
    answered: true,
    mayHaveExecuted: true,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  });
}
