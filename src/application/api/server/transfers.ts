import { buffer } from 'node:stream/consumers';
import { ignore, must, tokenLifetimeHeader } from '../../../foundation/std/index.ts';
import { settlesWithin } from '../../background/index.ts';
import type { EndpointRequest, EndpointResponse, ServiceContext } from '../../service/index.ts';
import type { Operation } from '../contract.ts';
import { limits } from '../limits.ts';
import { bodyTooLargeError, httpError, withByteLimit } from './bodies.ts';
import { type Download, downloadResponseOf } from './download.ts';
import type { ResponseBuilder } from './exchange.ts';
import { type ServedBinding, throwIfError } from './failures.ts';
import { onStreamMarkedToEndOnDrain } from './feeds.ts';
import { type FormBody, readForm } from './form.ts';
import { requestedRange } from './range.ts';
import { FormFileSpool } from './spool.ts';
import { serverSentEventHeaders, writeOperationStream } from './stream-writer.ts';
import { openUpload } from './upload.ts';

export interface StreamOrFileHandlerResult extends Partial<EndpointResponse> {
  readonly value?: unknown;
}

/** The longest delay of a Node timer, about 25 days. */
const timerMsMax = 2 ** 31 - 1;

/** Runs the handlers whose request or response is not one JSON value. */
export class StreamOrFileHandlerRunner {
  readonly #context: ServiceContext;
  /**
   * The streams that a drain or their token's expiry ends at once: those that can be resumed, and those that
   * wait indefinitely for notifications (feeds).
   */
  readonly #streams = new Set<AbortController>();
  /** The cleanup that `close` waits for: generators that are ending, and deletions of temporary files. */
  readonly #ending = new Set<Promise<unknown>>();
  #isDraining = false;

  constructor(context: ServiceContext) {
    this.#context = context;
    context.onDrain(() => {
      this.#isDraining = true;
      for (const stream of this.#streams) stream.abort();
    });
  }

  /** Waits for the pending cleanup, but with a timeout, because a generator may ignore its signal. */
  async close(): Promise<void> {
    await settlesWithin(this.#context.host.clock, Promise.all(this.#ending), limits.streamEndMs);
  }

  rawBody({ http }: EndpointRequest): Promise<Buffer> {
    const { body, bodyBytesMax } = must(http, 'HTTP for a raw body');
    return buffer(withByteLimit(body, bodyBytesMax, bodyTooLargeError));
  }

  /** Reads a form. Its files last until `use` has settled and the response has ended. */
  async withForm<T>(
    raw: EndpointRequest,
    operation: Operation,
    rawBody: Buffer | undefined,
    use: (form: FormBody) => Promise<T>,
  ): Promise<T> {
    const spool = new FormFileSpool({ hashesFiles: operation.idempotencyKey !== undefined });
    try {
      return await use(await readForm(raw, operation, spool, rawBody));
    } finally {
      raw.http?.onClose(() => {
        const disposed = spool.dispose().catch((error: unknown) => this.#context.log.warn({ error }));
        this.#awaitAtClose(disposed);
      });
    }
  }

  async run(
    binding: ServedBinding,
    raw: EndpointRequest,
    response: ResponseBuilder,
    invoke: (own: object) => unknown,
  ): Promise<StreamOrFileHandlerResult> {
    const { stream, cursor, upload, download, output } = binding.operation;
    const http = must(raw.http, 'HTTP for a stream or a file');

    const ending = new AbortController();
    const { signal } = ending;
    const beganAtMs = this.#context.host.clock.nowMs();
    const endEarly = (): void => {
      this.#endAtDrain(ending);
      this.#endAtTokenExpiry(ending, raw, beganAtMs);
    };
    if (cursor) endEarly();
    else if (stream) onStreamMarkedToEndOnDrain(signal, endEarly);
    http.onClose(() => {
      this.#streams.delete(ending);
      ending.abort();
    });

    const file = upload && (await openUpload(raw, http.body, upload));
    const own: Record<string, unknown> = { signal };
    if (file) own.file = file;
    if (stream) own.after = afterOf(raw);
    const value = throwIfError(await invoke(own));

    const isDownload = download && (!output || value instanceof Blob);
    if (isDownload) {
      const range = requestedRange(binding, raw.headers, response);
      const request = { operation: binding.name, fileLimits: download, range, onClose: http.onClose };
      return downloadResponseOf(value as Download | Blob, { ...request, log: this.#context.log });
    }

    if (!stream) return { value };

    const items = (value as AsyncIterable<unknown>)[Symbol.asyncIterator]();
    const stop = (): void => this.#awaitAtClose(Promise.resolve(items.return?.()).catch(ignore));
    const content = await writeOperationStream(binding, items, stop, signal, this.#context);
    return { content, headers: serverSentEventHeaders };
  }

  #endAtDrain(ending: AbortController): void {
    if (this.#isDraining) ending.abort();
    else if (!ending.signal.aborted) this.#streams.add(ending);
  }

  #endAtTokenExpiry(ending: AbortController, { headers }: EndpointRequest, beganAtMs: number): void {
    const lifetimeMs = Number(headers[tokenLifetimeHeader]);
    if (Number.isNaN(lifetimeMs) || ending.signal.aborted) return;

    const { clock } = this.#context.host;
    const leftMs = Math.max(0, beganAtMs + lifetimeMs - clock.nowMs());
    const timer = clock.setTimer(Math.min(leftMs, timerMsMax), () => ending.abort());
    ending.signal.addEventListener('abort', () => timer.cancel());
  }

  #awaitAtClose(work: Promise<unknown>): void {
    this.#ending.add(work);
    void work.then(() => this.#ending.delete(work));
  }
}

function afterOf({ headers }: EndpointRequest): string | undefined {
  try {
    return headers['last-event-id'] ? decodeURIComponent(String(headers['last-event-id'])) : undefined;
  } catch {
    throw httpError(400, 'Last-Event-ID must be the id of an event of this stream.');
  }
}
