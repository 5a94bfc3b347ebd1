/** @internal Runs `handle` in a span of the message's trace, which ends when its result settles. */
export type HandleTraced = (
  message: { readonly name: string; readonly traceparent: string },
  handle: () => Promise<void>,
) => unknown;

/**
 * Makes replication messages appear in the traces of the requests that caused them. The receiver records a
 * span for each message, which ends when it responds to the sender. @internal
 */
export class MessageTraces {
  readonly #name: string;
  readonly #handle: HandleTraced | undefined;
  #present: string | undefined;
  #isSent = false;
  /** By sender address: the function that ends the span of its latest message. */
  readonly #pending = new Map<string, () => void>();

  /** `name` is the span name. Without `handle`, incoming messages get no spans. */
  constructor(name: string, handle: HandleTraced | undefined) {
    this.#name = name;
    this.#handle = handle;
  }

  /**
   * Notes the trace of a request that will soon cause a message. Only sampled traces are sent. If several
   * requests share a message, it appears in the trace of the first.
   */
  begin(traceparent: string | undefined): void {
    if (traceparent?.endsWith('-01')) this.#present ??= traceparent;
  }

  /** Returns the `traceparent` for a message that is sent now. */
  send(): string | undefined {
    this.#isSent = this.#present !== undefined;
    return this.#present;
  }

  /** Clears the trace once its message has been sent to all recipients. */
  flushed(): void {
    if (!this.#isSent) return;
    this.#isSent = false;
    this.#present = undefined;
  }

  received(from: string, traceparent: string | undefined, take: () => void): void {
    if (traceparent === undefined || this.#handle === undefined) {
      take();
      return;
    }
    this.answered(from);
    this.#handle({ name: this.#name, traceparent }, () => {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#pending.set(from, resolve);
      take();
      return promise;
    });
  }

  /** Ends the span for a peer that got its response or is gone. */
  answered(to: string): void {
    this.#pending.get(to)?.();
    this.#pending.delete(to);
  }
}
