import { Readable } from 'node:stream';
import type { ReadableStream as NodeStream } from 'node:stream/web';
import { ignore } from '../../../foundation/std/index.ts';
import type { EndpointResponse, ServiceContext } from '../../service/index.ts';
import type { FileTransferLimits } from '../contract.ts';
import { allowsMediaType, mediaTypeEssence, withByteLimit } from './bodies.ts';
import { type ByteRange, parseRangeHeader, sliceChunks } from './range.ts';

/**
 * What the handler of a download returns. A `Blob` or a `File` may stand for it.
 *
 * @example
 * const report = (csv: string): Download => ({ type: 'text/csv', body: csv, name: 'report.csv' });
 */
export interface Download {
  readonly type: string;
  readonly body: Uint8Array | string | AsyncIterable<Uint8Array | string>;
  /** If a name is given, a browser saves the file instead of displaying it. */
  readonly name?: string | undefined;
  readonly size?: number | undefined;
}

export interface DownloadRequest {
  readonly operation: string;
  readonly fileLimits: FileTransferLimits;
  /** The request's `Range` header, if it applies. */
  readonly range: string | undefined;
  readonly onClose: (listener: () => void) => void;
  readonly log: ServiceContext['log'];
}

/** Builds the response for a download. `status` is set only for a range request: 206 or 416. */
export async function downloadResponseOf(
  file: Download | Blob,
  request: DownloadRequest,
): Promise<Partial<EndpointResponse>> {
  const { operation, fileLimits, onClose } = request;
  const given = file instanceof Blob ? file : file.body;
  const body = typeof given === 'string' ? Buffer.from(given) : given;
  const size = body instanceof Uint8Array ? body.length : file.size;

  const range = size === undefined ? undefined : parseRangeHeader(request.range, size);
  const part = range === 'unsatisfiable' ? undefined : range;
  const source = open(body, part, onClose);

  const type = typeOf(file);
  const exceeds = (bytesMax: number): Error =>
    new Error(`The file of ${operation} has more than ${bytesMax} bytes.`);
  if (!allowsMediaType(fileLimits, mediaTypeEssence(type)))
    throw new Error(`${operation} does not declare the type ${type}.`);
  if ((size ?? 0) > fileLimits.bytesMax) throw exceeds(fileLimits.bytesMax);

  if (range === 'unsatisfiable') {
    const error = { code: 'out_of_range', message: `The file has ${size} bytes.` };
    return { status: 416, headers: { 'content-range': `bytes */${size}` }, body: { error } };
  }

  const { name } = file as Download;
  const length = part === undefined ? size : part.end - part.start;

  // These headers keep a browser from running a user's uploaded file as a page of this origin.
  const headers: Record<string, string> = { 'content-type': type, 'x-content-type-options': 'nosniff' };
  if (/html|xml/i.test(type)) headers['content-security-policy'] = 'sandbox';

  if (length !== undefined) {
    headers['content-length'] = String(length);
    headers['accept-ranges'] = 'bytes';
  }
  if (part) headers['content-range'] = `bytes ${part.start}-${part.end - 1}/${size}`;
  if (name !== undefined) headers['content-disposition'] = dispositionOf(name);

  const content = await started(withByteLimit(source, fileLimits.bytesMax, exceeds, length), request);
  return part ? { status: 206, content, headers } : { content, headers };
}

/** Adds a charset to a text type if the body is not ASCII, because a browser would show it as Latin-1. */
function typeOf(file: Download | Blob): string {
  const type = file.type || 'application/octet-stream';
  const { body } = file as Download;
  const isBeyondAscii = typeof body === 'string' && Buffer.byteLength(body) > body.length;
  return isBeyondAscii && /^text\/[^;]*$/i.test(type) ? `${type}; charset=utf-8` : type;
}

/** Returns the chunks of the body or of its `part`, and releases the body when the response closes. */
function open(
  body: Exclude<Download['body'], string> | Blob,
  part: ByteRange | undefined,
  onClose: DownloadRequest['onClose'],
): AsyncIterable<Uint8Array | string> | Uint8Array[] {
  if (body instanceof Uint8Array) return [body.subarray(part?.start, part?.end)];
  if (body instanceof Blob) {
    const blob = part ? body.slice(part.start, part.end) : body;
    return open(blob.stream(), undefined, onClose);
  }

  // A web stream cannot be cancelled while an iterator waits for its next chunk.
  const stream =
    body instanceof ReadableStream
      ? Readable.fromWeb(body as NodeStream, { objectMode: true, highWaterMark: 1 })
      : body;
  // The reader gets the stream's errors. This listener keeps an error from crashing the process if nothing
  // reads the stream.
  if (stream instanceof Readable) stream.on('error', ignore);

  // A Node stream that is never read would keep its file open.
  onClose(() => (stream as { destroy?(): void }).destroy?.());
  return part === undefined ? stream : sliceChunks(stream, part);
}

/** Reads the first chunk before the headers are sent, so that an unreadable file gets an error status. */
async function started(
  chunks: AsyncGenerator<Uint8Array>,
  { operation, onClose, log }: DownloadRequest,
): Promise<AsyncIterable<Uint8Array>> {
  const first = await chunks.next();

  let isClosed = false;
  onClose(() => {
    isClosed = true;
    void chunks.return(undefined).catch(ignore);
  });

  return (async function* () {
    if (!first.done) yield first.value;
    try {
      yield* chunks;
    } catch (error) {
      if (!isClosed) log.error({ operation, status: 'error', error });
      throw error;
    }
  })();
}

/** Browsers read `filename*`. curl reads only `filename`, which must be ASCII (RFC 6266, appendix D). */
function dispositionOf(name: string): string {
  const escaped = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
  const encoded = encodeURIComponent(name.toWellFormed()).replaceAll(/['()*]/g, escaped);
  const withoutAccents = name.normalize('NFKD').replaceAll(/\p{M}/gu, '');
  const plain = withoutAccents.replaceAll(/[^ -~]|["%/\\]/gu, '_');
  return `attachment; filename="${plain}"; filename*=UTF-8''${encoded}`;
}
