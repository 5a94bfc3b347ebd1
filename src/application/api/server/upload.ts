import { buffer } from 'node:stream/consumers';
import type { EndpointRequest } from '../../service/index.ts';
import type { FileTransferLimits } from '../contract.ts';
import {
  allowsMediaType,
  bodyTooLargeError,
  httpError,
  mediaTypeEssence,
  withByteLimit,
} from './bodies.ts';

/**
 * The body of an upload. It can be read once, and reading rejects if it is too large or breaks off.
 *
 * @example
 * const save = (file: Upload, path: string) => writeFile(path, file.body);
 */
export interface Upload {
  /** The media type that the client claims, in lower case and without parameters. */
  readonly type: string;
  /** The size in bytes, or undefined if the client has not declared it. */
  readonly size: number | undefined;
  readonly body: AsyncIterable<Uint8Array>;
  /** Reads the whole body into memory. */
  bytes(): Promise<Buffer>;
}

/** The magic bytes at the start of files of common media types. */
const signatures: Readonly<Record<string, RegExp>> = {
  'image/png': /^\x89PNG\r\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/gif': /^GIF8[79]a/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/avif': /^.{4}ftypavif/s,
  'image/heic': /^.{4}ftyphei[cx]/s,
  'application/pdf': /^%PDF-/,
  'audio/mpeg': /^ID3/,
  'audio/wav': /^RIFF.{4}WAVE/s,
  'video/mp4': /^.{4}ftyp(isom|mp4[12])/s,
};
const signatureBytesMax = 12;

export async function openUpload(
  { headers }: EndpointRequest,
  chunks: AsyncIterable<Uint8Array>,
  fileLimits: FileTransferLimits,
): Promise<Upload> {
  const claimed = mediaTypeEssence(headers['content-type']);
  const isEncoded = (headers['content-encoding'] ?? 'identity') !== 'identity';
  if (claimed.startsWith('multipart/') || isEncoded) {
    throw httpError(415, 'Send the file itself as the body, without a multipart form or Content-Encoding.');
  }

  const wrongType = (): Error =>
    httpError(415, `The Content-Type must be the file's own, and match ${fileLimits.types?.join(' or ')}.`);

  // A generated client sends the wildcard media type that the OpenAPI document lists, such as `image/*`.
  const isRange = claimed.endsWith('/*');
  if (!isRange && !allowsMediaType(fileLimits, claimed)) throw wrongType();

  const size = headers['content-length'] === undefined ? undefined : Number(headers['content-length']);
  if ((size ?? 0) > fileLimits.bytesMax) throw bodyTooLargeError(fileLimits.bytesMax);

  const whole = withByteLimit(chunks, fileLimits.bytesMax, bodyTooLargeError);
  const { type, source } = isRange ? await recognize(whole) : { type: claimed, source: whole };
  if (!allowsMediaType(fileLimits, type)) {
    await whole.return(undefined);
    throw wrongType();
  }

  let isRead = false;
  const body = {
    [Symbol.asyncIterator]() {
      if (isRead) throw new TypeError('An upload can be read only once.');
      isRead = true;
      return source;
    },
  };
  return { type, size, body, bytes: () => buffer(body) };
}

/** Detects the media type from the first bytes. `source` yields the whole body, including those bytes. */
async function recognize(
  chunks: AsyncGenerator<Uint8Array>,
): Promise<{ type: string; source: AsyncGenerator<Uint8Array> }> {
  let head = Buffer.alloc(0);
  while (head.length < signatureBytesMax) {
    const { done, value } = await chunks.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }

  async function* source(): AsyncGenerator<Uint8Array> {
    try {
      yield head;
      yield* chunks;
    } finally {
      await chunks.return(undefined);
    }
  }

  const start = head.toString('latin1', 0, signatureBytesMax);
  const type = Object.keys(signatures).find((each) => signatures[each]?.test(start));
  return { type: type ?? 'application/octet-stream', source: source() };
}
