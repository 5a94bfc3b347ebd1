import { assert } from '../../foundation/std/index.ts';
import type { StreamFlowControl } from './core/flow.ts';
import type { Link, LinkStream, StreamHandlers } from './link.ts';

/** What a stream needs from the multiplexer of its connection. */
export interface StreamMultiplexerHooks {
  readonly link: Link;
  readonly payloadBytesMax: number;
  /** Called when the stream has data or its end to send. */
  ready(stream: MultiplexedLinkStream): void;
  grant(id: number, byteCount: number): void;
  reset(id: number, reason: string): void;
  /** Called when the stream has finished, before its `closed` callback. */
  over(stream: MultiplexedLinkStream): void;
  /** Defers the stream's `closed` callback, so that the code that is calling the stream is not re-entered. */
  closeLater(stream: MultiplexedLinkStream, reason: string): void;
}

/**
 * One end of a stream. Invariants: `closed` is the last call to its handlers, and is made once; on the
 * accepting side, no callback is made before the handlers are set.
 */
export class MultiplexedLinkStream implements LinkStream {
  readonly link: Link;
  readonly id: number;
  readonly flow: StreamFlowControl;
  handlers: StreamHandlers | undefined;
  /** Whether the stream is queued for its turn to send. */
  isReady = false;
  readonly #owner: StreamMultiplexerHooks;
  #owesWritable = false;
  #endedHere = false;
  #endSent = false;
  #endedThere = false;
  #over = false;

  constructor(owner: StreamMultiplexerHooks, id: number, flow: StreamFlowControl) {
    this.#owner = owner;
    this.link = owner.link;
    this.id = id;
    this.flow = flow;
  }

  /** Whether all written data has been sent, so that only the end of the stream remains to be sent. */
  get endsNow(): boolean {
    return this.#endedHere && !this.#endSent && this.flow.waitingBytes === 0;
  }

  get isOver(): boolean {
    return this.#over;
  }

  write(bytes: Uint8Array): boolean {
    assert(bytes.length <= this.#owner.payloadBytesMax, 'a write is within payloadBytesMax');
    if (this.#over || this.#endedHere) return false;
    if (!this.flow.accepts) {
      this.#owesWritable = true;
      return false;
    }
    this.flow.put(bytes);
    this.#owner.ready(this);
    return true;
  }

  consumed(byteCount: number): void {
    if (this.#over) return;
    assert(byteCount >= 0 && byteCount <= this.flow.unconsumedBytes, 'only what was received is consumed');
    const grant = this.flow.consumed(byteCount);
    if (grant > 0 && !this.#endedThere) this.#owner.grant(this.id, grant);
  }

  end(): void {
    if (this.#over || this.#endedHere) return;
    this.#endedHere = true;
    this.#owner.ready(this);
  }

  reset(reason: string): void {
    if (this.#over) return;
    this.#owner.reset(this.id, reason);
    this.#finish();
    this.#owner.closeLater(this, reason);
  }

  /** Records that the end of this side's direction has been sent. */
  endSent(): void {
    this.#endSent = true;
    this.#finishIfBothEnded();
  }

  /** Delivers received data. Returns false if the peer was not allowed to send it. */
  received(bytes: Uint8Array): boolean {
    if (this.#endedThere || !this.flow.received(bytes.length)) return false;
    this.handlers?.data(bytes);
    return true;
  }

  receivedEnd(): boolean {
    if (this.#endedThere) return false;
    this.#endedThere = true;
    this.handlers?.ended?.();
    this.#finishIfBothEnded();
    return true;
  }

  receivedCredit(byteCount: number): boolean {
    if (!this.flow.granted(byteCount)) return false;
    this.#owner.ready(this);
    this.checkWritable();
    return true;
  }

  /** Closes the stream because the peer reset it or the link went down. */
  broke(reason: string): void {
    if (this.#over) return;
    this.#finish();
    this.handlers?.closed(reason);
  }

  checkWritable(): void {
    if (!this.#owesWritable || this.#over || this.#endedHere || !this.flow.accepts) return;
    this.#owesWritable = false;
    this.handlers?.writable?.();
  }

  #finishIfBothEnded(): void {
    if (!this.#endSent || !this.#endedThere || this.#over) return;
    this.#finish();
    this.handlers?.closed();
  }

  #finish(): void {
    this.#over = true;
    this.flow.clear();
    this.#owner.over(this);
  }
}
