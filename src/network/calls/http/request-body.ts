import { Readable } from 'node:stream';
import type { Dispatcher } from 'undici';
import { HoldfastError } from '../../../foundation/std/index.ts';

type Body = Dispatcher.DispatchOptions['body'];

/**
 * The body of a request. Strings and bytes can be resent, while streams, iterables and forms can be sent only
 * once. A body is not read until the request starts to be sent.
 */
export class RequestBody {
  readonly isReplayable: boolean;
  /** The body that is passed to undici. */
  readonly content: Body;
  #thrown: unknown;

  constructor(body: unknown) {
    this.isReplayable =
      body === null ||
      body === undefined ||
      typeof body === 'string' ||
      ArrayBuffer.isView(body) ||
      body instanceof ArrayBuffer;
    const isPlainIterable = !this.isReplayable && !(body instanceof Readable) && isIterable(body);
    this.content = (isPlainIterable ? this.#watched(body) : (body ?? null)) as Body;
  }

  /**
   * Returns the attempt's error if reading the request body failed, or undefined if the failure has another
   * cause.
   */
  failureFrom(cause: Error): HoldfastError | undefined {
    if (this.isReplayable) return undefined;
    const { content } = this;
    const isOwn = this.#thrown === cause || (content instanceof Readable && content.errored === cause);
    const isCutOff = (cause as NodeJS.ErrnoException).code === 'UND_ERR_ABORTED';
    if (!isOwn && !isCutOff) return undefined;
    return new HoldfastError('cancelled', 'The body of the request could not be read.', { cause });
  }

  /** Records errors of the body, because undici does not distinguish them from transport errors. */
  async *#watched(body: Iterable<unknown> | AsyncIterable<unknown>): AsyncGenerator<unknown> {
    try {
      yield* body;
    } catch (error) {
      this.#thrown = error;
      throw error;
    }
  }
}

/** Forms are iterable too, but undici handles them itself, as it does blobs. */
function isIterable(body: unknown): body is Iterable<unknown> | AsyncIterable<unknown> {
  if (typeof body !== 'object' || body === null) return false;
  if (Symbol.toStringTag in body && body[Symbol.toStringTag] === 'FormData') return false;
  if (typeof (body as { pipe?: unknown }).pipe === 'function') return false;
  return Symbol.asyncIterator in body || Symbol.iterator in body;
}
