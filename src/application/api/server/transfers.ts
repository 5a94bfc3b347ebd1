import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { ReadableStream as NodeStream } from 'node:stream/web';
import { ignore, must } from '../../../foundation/std/index.ts';
import { settlesWithin } from '../../background/index.ts';
import type { EndpointHeaders, EndpointRequest, ServiceContext } from '../../service/index.ts';
import type { Binding, FileTerms } from '../contract.ts';
import { limits } from '../limits.ts';
import { streamHeaders, writeStream } from './stream-writer.ts';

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

/**
 * What the handler of a download returns. A `Blob` or a `File` may stand for it.
 *
 * @example
 * const report = (csv: string): Download => ({ type: 'text/csv', body: csv, name: 'report.csv' });
 */
export interface Download {
  readonly type: string;
  readonly body: Uint8Array | string | AsyncIterable<Uint8Array | string>;
  /** With a name, a browser saves the file instead of showing it. */
  readonly name?: string | undefined;
  readonly size?: number | undefined;
}

interface Transferred {
  readonly value?: unknown;
  readonly content?: AsyncIterable<Uint8Array | string>;
  readonly headers?: EndpointHeaders;
}

/** Runs the handlers whose request or response is not one JSON value. */
export class Transfers {
  readonly #context: ServiceContext;
  readonly #streams = new Set<AbortController>();
  /** Generators that were told to end, and may still be in a `finally`. */
  readonly #ending = new Set<Promise<unknown>>();
  #isDraining = false;

  constructor(context: ServiceContext) {
    this.#context = context;
    context.onDrain(() => {
      this.#isDraining = true;
      for (const stream of this.#streams) stream.abort();
    });
  }

  /** Waits for the generators to end, but not for long: one may ignore its signal. */
  async close(): Promise<void> {
    await settlesWithin(this.#context.host.clock, Promise.all(this.#ending), limits.streamEndMs);
  }

  rawBody({ http }: EndpointRequest): Promise<Buffer> {
    const { body, bodyBytesMax } = must(http, 'HTTP for a raw body');
    return buffer(bounded(body, bodyBytesMax, tooLarge));
  }

  async run(
    binding: Binding,
    raw: EndpointRequest,
    invoke: (own: object) => unknown,
  ): Promise<Transferred> {
    const { stream, upload, download, output } = binding.operation;
    const http = must(raw.http, 'HTTP for a stream or a file');
    const ending = new AbortController();
    const { signal } = ending;
    if (stream) this.#streams.add(ending);
    if (stream && this.#isDraining) ending.abort();
    http.onClose(() => {
      this.#streams.delete(ending);
      ending.abort();
    });
    const file = upload && uploadOf(raw, http.body, upload);
    const value = await invoke({ signal, ...(file && { file }), ...(stream && { after: afterOf(raw) }) });
    if (download && (!output || value instanceof Blob))
      return downloadOf(binding.name, value as Download | Blob, download, http.onClose, this.#context.log);
    if (!stream) return { value };
    const items = (value as AsyncIterable<unknown>)[Symbol.asyncIterator]();
    const stop = (): void => {
      const ended = Promise.resolve(items.return?.()).catch(ignore);
      this.#ending.add(ended);
      void ended.then(() => this.#ending.delete(ended));
    };
    const content = await writeStream(binding, items, stop, signal, this.#context);
    return { content, headers: streamHeaders };
  }
}

const refusal = (statusCode: number, text: string): Error => Object.assign(new Error(text), { statusCode });

const tooLarge = (bytesMax: number): Error =>
  refusal(413, `The body is too large: it may have ${bytesMax} bytes.`);

function afterOf({ headers }: EndpointRequest): string | undefined {
  try {
    return headers['last-event-id'] ? decodeURIComponent(String(headers['last-event-id'])) : undefined;
  } catch {
    throw refusal(400, 'Last-Event-ID must be the id of an event of this stream.');
  }
}

const essenceOf = (type: string | undefined): string =>
  type?.split(';', 1)[0]?.trim().toLowerCase() || 'application/octet-stream';

const allows = ({ types = ['*/*'] }: FileTerms, type: string): boolean =>
  types.some((each) => each === '*/*' || each === type || each === `${type.split('/', 1)[0]}/*`);

async function* bounded(
  chunks: AsyncIterable<Uint8Array | string> | Iterable<Uint8Array | string>,
  bytesMax: number,
  errorOf: (bytesMax: number) => Error,
  size?: number,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    const data = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    bytes += data.length;
    if (bytes > (size ?? bytesMax)) throw errorOf(size ?? bytesMax);
    yield data;
  }
  if (bytes < (size ?? 0)) throw new Error(`The file has ${bytes} bytes, but its size is ${size}.`);
}

function uploadOf(
  { headers }: EndpointRequest,
  chunks: AsyncIterable<Uint8Array>,
  terms: FileTerms,
): Upload {
  const type = essenceOf(headers['content-type']);
  if (!allows(terms, type)) throw refusal(415, `The Content-Type must be ${terms.types?.join(' or ')}.`);
  if (type.startsWith('multipart/') || (headers['content-encoding'] ?? 'identity') !== 'identity') {
    throw refusal(415, 'Send the file itself as the body, without a multipart form or Content-Encoding.');
  }
  const size = headers['content-length'] === undefined ? undefined : Number(headers['content-length']);
  if ((size ?? 0) > terms.bytesMax) throw tooLarge(terms.bytesMax);
  const source = bounded(chunks, terms.bytesMax, tooLarge);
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

async function downloadOf(
  operation: string,
  file: Download | Blob,
  terms: FileTerms,
  onClose: (listener: () => void) => void,
  log: ServiceContext['log'],
): Promise<Transferred> {
  const { name } = file as Download;
  const type = file.type || 'application/octet-stream';
  const source = file instanceof Blob ? file.stream() : file.body;
  // A web stream cannot be cancelled while an iterator waits for its next chunk.
  const body =
    source instanceof ReadableStream
      ? Readable.fromWeb(source as NodeStream, { objectMode: true, highWaterMark: 1 })
      : source;
  // Errors are reported to the reader. An error without a reader must not end the process.
  if (body instanceof Readable) body.on('error', ignore);
  const isWhole = typeof body === 'string' || body instanceof Uint8Array;
  let isClosed = false;
  onClose(() => {
    isClosed = true;
    // A Node stream that is never read would keep its file open.
    (body as { destroy?(): void }).destroy?.();
  });
  const size = isWhole ? Buffer.byteLength(body) : file.size;
  const exceeds = (bytesMax: number) =>
    new Error(`The file of ${operation} has more than ${bytesMax} bytes.`);
  if (!allows(terms, essenceOf(type))) throw new Error(`${operation} does not declare the type ${type}.`);
  if ((size ?? 0) > terms.bytesMax) throw exceeds(terms.bytesMax);
  const encoded = encodeURIComponent(name?.toWellFormed() ?? '').replace(/['()*]/g, escaped);
  const headers = {
    'content-type': type,
    // A file that a user has uploaded must not run as a page of this origin.
    'x-content-type-options': 'nosniff',
    ...(/html|xml/i.test(type) && { 'content-security-policy': 'sandbox' }),
    ...(size !== undefined && { 'content-length': String(size) }),
    ...(name !== undefined && { 'content-disposition': `attachment; filename*=UTF-8''${encoded}` }),
  };
  const chunks = bounded(isWhole ? [body] : body, terms.bytesMax, exceeds, size);
  // A file that cannot be opened fails here, while the response can still have an error's status.
  const first = await chunks.next();
  onClose(() => void chunks.return(undefined).catch(() => {}));
  const content = (async function* () {
    if (!first.done) yield first.value;
    try {
      yield* chunks;
    } catch (error) {
      if (!isClosed) log.error({ operation, status: 'error', error });
      throw error;
    }
  })();
  return { content, headers };
}

const escaped = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
