import { constants, deflateSync, gunzipSync, gzipSync, inflateSync } from 'node:zlib';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

/** Message compression (github.com/grpc/grpc/blob/master/doc/compression.md). */
export type Compression = 'gzip' | 'deflate';

/** @internal The value of `grpc-accept-encoding`. */
export const acceptedEncodings = 'identity,deflate,gzip';

/** @internal */
export function isCompression(encoding: unknown): encoding is Compression {
  return encoding === 'gzip' || encoding === 'deflate';
}

export function compress(message: Uint8Array, compression: Compression): Buffer {
  // This runs on the event loop, so it uses the fastest level.
  return (compression === 'gzip' ? gzipSync : deflateSync)(message, { level: constants.Z_BEST_SPEED });
}

/** `encoding` is the sender's `grpc-encoding`. Throws a HoldfastError with the status that gRPC specifies. */
export function decompress(message: Buffer, encoding: unknown): Buffer {
  if (encoding === undefined || encoding === 'identity') {
    throw new HoldfastError('internal', 'The message is compressed, but grpc-encoding names no algorithm.');
  }
  if (!isCompression(encoding)) {
    const text = `The message is compressed with "${encoding}"; supported are ${acceptedEncodings}.`;
    throw new HoldfastError('unimplemented', text);
  }
  try {
    const maxOutputLength = limits.messageBytesMax;
    return (encoding === 'gzip' ? gunzipSync : inflateSync)(message, { maxOutputLength });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') {
      throw new HoldfastError('internal', `The message is not valid ${encoding} data.`, { cause });
    }
    const text = `The decompressed message is over the limit of ${limits.messageBytesMax} bytes.`;
    throw new HoldfastError('resource_exhausted', text, { retryable: false });
  }
}

/**
 * Returns the compression for responses, which is the request's compression unless the client does not accept
 * it.
 */
export function responseCompression(headers: Readonly<Record<string, unknown>>): Compression | undefined {
  const { 'grpc-encoding': encoding, 'grpc-accept-encoding': accepted } = headers;
  if (!isCompression(encoding)) return undefined;
  return accepted === undefined ||
    String(accepted)
      .split(/\s*,\s*/)
      .includes(encoding)
    ? encoding
    : undefined;
}
