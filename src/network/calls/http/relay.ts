import type { Dispatcher } from 'undici';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ResponseHeaders } from './response.ts';

/** Unparsed headers, for handlers that request them. */
export type RawHeaders = Exclude<Dispatcher.DispatchController['rawHeaders'], undefined>;

/** The status and headers of a response, in the form that undici's handlers expect. */
export interface ResponseHead {
  readonly status: number;
  readonly statusText: string | undefined;
  readonly headers: ResponseHeaders;
  readonly raw: RawHeaders;
}

/** Where the body of a response comes from. */
export interface PausableBodySource {
  pause(): void;
  resume(): void;
}

/**
 * The caller's side of one dispatch: its undici handler, and the controller that stays the same across
 * attempts. The handler sees one request start, at most one response, and exactly one end. An exception from
 * the handler ends only its own call.
 */
export class ResponseRelay implements Dispatcher.DispatchController {
  rawHeaders: RawHeaders = null;
  rawTrailers: RawHeaders = null;
  aborted = false;
  paused = false;
  reason: Error | null = null;
  isOver = false;
  readonly #handler: Dispatcher.DispatchHandler;
  readonly #onOver: () => void;
  #source: PausableBodySource | undefined;

  /** `onOver`: called once, when nothing more will reach the handler. */
  constructor(handler: Dispatcher.DispatchHandler, onOver: () => void) {
    this.#handler = handler;
    this.#onOver = onOver;
  }

  start(): void {
    this.#emit(() => this.#handler.onRequestStart?.(this, null));
  }

  /** Cancels the call. As in undici, the reason reaches the handler unchanged. */
  abort(reason: Error): void {
    if (this.isOver) return;
    this.aborted = true;
    this.reason = reason ?? new HoldfastError('cancelled', 'The caller gave up its request.');
    this.fail(this.reason);
  }

  pause(): void {
    this.paused = true;
    this.#source?.pause();
  }

  resume(): void {
    this.paused = false;
    this.#source?.resume();
  }

  head(source: PausableBodySource, { status, statusText, headers, raw }: ResponseHead): void {
    this.#source = source;
    this.rawHeaders = raw;
    if (this.paused) source.pause();
    this.#emit(() => {
      this.#handler.onResponseStarted?.();
      this.#handler.onResponseStart?.(this, status, headers as Record<string, string>, statusText);
    });
  }

  data(chunk: Buffer): void {
    this.#emit(() => this.#handler.onResponseData?.(this, chunk));
  }

  end(trailers: ResponseHeaders, raw: RawHeaders): void {
    if (this.isOver) return;
    this.rawTrailers = raw;
    this.#emit(() => this.#handler.onResponseEnd?.(this, trailers as Record<string, string>));
    this.#finish();
  }

  fail(error: Error): void {
    if (this.isOver) return;
    this.#finish();
    try {
      this.#handler.onResponseError?.(this, error);
    } catch (thrown) {
      queueMicrotask(() => {
        throw thrown;
      });
    }
  }

  #emit(say: () => void): void {
    if (this.isOver) return;
    try {
      say();
    } catch (thrown) {
      this.abort(thrown as Error);
    }
  }

  #finish(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#source = undefined;
    this.#onOver();
  }
}
