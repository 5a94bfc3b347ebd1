import {
  type Connection,
  type ConnectionHandlers,
  type Disturbance,
  type Host,
  Lane,
  type Timer,
} from '../../foundation/host/index.ts';
import { must } from '../../foundation/std/index.ts';
import { FrameReader } from './frame-reader.ts';
import type { LinkLimits } from './limits.ts';
import type { DownReason } from './link.ts';
import { OutgoingFrameBuffer } from './outbox.ts';
import { pauseTolerantTimer } from './patient-timer.ts';
import { magic } from './wire.ts';

export type LinkHost = Pick<Host, 'clock' | 'random' | 'network' | 'faults' | 'messages' | 'serviceName'>;

/** The consumer of a channel: first the handshake, then the link. */
export interface FrameChannelListener {
  opened?(): void;
  frame(type: number, kind: number, id: number, payload: Uint8Array): void;
  /** Called when bytes arrive, before their frames are delivered. */
  heard?(nowMs: number): void;
  /** Called when bytes have been written to the connection. */
  sent?(nowMs: number): void;
  /** Queues data that was waiting for capacity. Returns true if more is waiting. */
  fill?(): boolean;
  /** Called when the channel has broken and been dropped. No callback follows. */
  broke(reason: DownReason): void;
}

/**
 * A connection as a two-way stream of frames. Frames queued in one event-loop turn are sent in one write at
 * its end, and stay here while the connection's queue is full. Invariant: the listener gets no callback after
 * `broke`, `finish` or `destroy`.
 */
export class FrameChannel implements ConnectionHandlers {
  readonly out = new OutgoingFrameBuffer();
  readonly dialled: boolean;
  user: FrameChannelListener;
  readonly #host: LinkHost;
  readonly #limits: LinkLimits;
  readonly #reader: FrameReader;
  readonly #onInput: () => void;
  readonly #onGone: (channel: FrameChannel) => void;
  readonly #inward: Lane;
  readonly #outward: Lane;
  #connection: Connection | undefined;
  #address: string | undefined;
  #state: 'open' | 'finishing' | 'gone' = 'open';
  #connectionClosed = false;
  #congested = false;
  #overflows = false;
  #reading = true;
  #held = false;
  #framesSinceFlush = 0;
  #flushTimer: Timer | undefined;
  #closeTimer: Timer | undefined;

  constructor(options: {
    readonly host: LinkHost;
    readonly limits: LinkLimits;
    readonly dialled: boolean;
    /** The peer's address, if already known. */
    readonly address: string | undefined;
    /** Sent before the magic. */
    readonly preface?: Uint8Array | undefined;
    readonly user: FrameChannelListener;
    /** Called before input from the connection is processed. */
    readonly onInput: () => void;
    /** Called last, once the connection is closed. */
    readonly onGone: (channel: FrameChannel) => void;
  }) {
    this.#host = options.host;
    this.#limits = options.limits;
    this.dialled = options.dialled;
    this.#address = options.address;
    this.user = options.user;
    this.#onInput = options.onInput;
    this.#onGone = options.onGone;
    this.#reader = new FrameReader(options.limits.handshakeFrameBytesMax);
    const disturbance = (): Disturbance | undefined => this.#disturbance();
    this.#inward = new Lane(this.#host.clock, disturbance);
    this.#outward = new Lane(this.#host.clock, disturbance);
    if (options.preface !== undefined) this.out.put(options.preface);
    this.out.put(magic);
  }

  attach(connection: Connection): void {
    this.#connection = connection;
  }

  /** Sets the peer's address, so that faults injected for it apply from now on. */
  identify(address: string): void {
    this.#address = address;
  }

  /** Hands the channel to its link after the handshake, and raises the frame size limit to that of a link. */
  admit(user: FrameChannelListener): void {
    this.user = user;
    this.#reader.payloadBytesMax = this.#limits.payloadBytesMax;
  }

  /** Whether nothing is waiting to be sent. */
  get idle(): boolean {
    return this.out.bytes === 0 && this.#outward.heldBytes === 0;
  }

  /** Schedules a flush for the end of this turn. */
  touch(): void {
    if (this.out.bytes > this.#limits.queueBytesHardMax) this.#overflow();
    if (this.#flushTimer !== undefined || this.#congested || this.#state === 'gone') return;
    this.#flushTimer = this.#host.clock.setTimer(0, () => {
      this.#flushTimer = undefined;
      const more = this.#state === 'open' && this.#hasRoom && this.user.fill?.() === true;
      this.flush();
      if (more) this.touch();
    });
  }

  /** Writes as much queued output as the connection accepts. */
  flush(): void {
    if (this.#state === 'gone' || this.out.bytes === 0) return;
    this.#framesSinceFlush = 0;
    while (this.#hasRoom) {
      const bytes = this.out.take();
      if (bytes === undefined) break;
      if (this.#outward.holds) this.#outward.pass(bytes.length, () => this.#write(bytes, true));
      else this.#write(bytes, false);
    }
    this.#endIfDone();
  }

  /** Counts a request or a response that was queued, and flushes at `flushFramesMax`. */
  countFrame(): void {
    if (++this.#framesSinceFlush >= this.#limits.flushFramesMax) this.flush();
  }

  /** Whether reading is paused for backpressure. */
  get held(): boolean {
    return this.#held;
  }

  /** Pauses or resumes reading. Data that was already read is still delivered. */
  hold(held: boolean): void {
    this.#held = held;
    this.#readWhileRoom();
  }

  /** Re-evaluates the injected faults. */
  review(): void {
    this.#inward.review();
    this.#outward.review();
  }

  /** Sends the queued output, then ends the connection. */
  finish(): void {
    if (this.#state !== 'open') return;
    this.#state = 'finishing';
    this.#reader.stop();
    // Reading resumes so that the peer's end is noticed.
    this.hold(false);
    this.#closeTimer = pauseTolerantTimer(this.#host.clock, this.#limits, this.#limits.closeMs, () => {
      this.destroy();
    });
    this.flush();
    this.#endIfDone();
  }

  /** Closes at once and discards the queued output. */
  destroy(): void {
    if (this.#state === 'gone') return;
    this.#leave();
    // If the connection has already closed and an injected fault delayed that event, report it now.
    if (this.#connectionClosed) this.#onGone(this);
    else must(this.#connection, 'a connection to destroy').destroy();
  }

  received(bytes: Uint8Array): void {
    this.#onInput();
    if (this.#inward.holds) {
      this.#inward.pass(bytes.length, () => {
        this.#readWhileRoom();
        this.#take(bytes);
      });
      this.#readWhileRoom();
    } else this.#take(bytes);
  }

  opened(): void {
    this.#pass(() => this.user.opened?.());
  }

  drained(): void {
    this.#congested = false;
    this.touch();
  }

  ended(): void {
    this.#onInput();
    this.#pass(() => {
      if (this.#state === 'open') this.#break({ kind: 'lost', message: 'The peer ended the connection.' });
    });
  }

  closed(failure?: { readonly message: string }): void {
    this.#onInput();
    this.#connectionClosed = true;
    this.#pass(() => {
      const wasOpen = this.#state === 'open';
      this.#leave();
      this.#onGone(this);
      if (wasOpen) {
        this.user.broke({ kind: 'lost', message: failure?.message ?? 'The connection was closed.' });
      }
    });
  }

  get #hasRoom(): boolean {
    return !this.#congested && this.#outward.heldBytes <= this.#limits.heldBytesMax;
  }

  #pass(action: () => void): void {
    if (this.#state === 'gone' || !this.#inward.holds) action();
    else this.#inward.pass(0, action);
  }

  #readWhileRoom(): void {
    const reading = !this.#held && this.#inward.heldBytes <= this.#limits.heldBytesMax;
    if (reading === this.#reading) return;
    this.#reading = reading;
    this.#connection?.setReading(reading);
  }

  #take(bytes: Uint8Array): void {
    if (this.#state !== 'open') return;
    this.user.heard?.(this.#host.clock.nowMs());
    const problem = this.#reader.push(bytes, this);
    if (problem !== undefined && this.#state === 'open') {
      this.#break({ kind: 'garbage', message: `The peer ${problem}.` });
    }
  }

  frame(type: number, kind: number, id: number, payload: Uint8Array): void {
    this.user.frame(type, kind, id, payload);
  }

  #write(bytes: Uint8Array, later: boolean): void {
    if (this.#state === 'gone') return;
    if (!must(this.#connection, 'a connection to write to').write(bytes)) this.#congested = true;
    if (this.#state === 'open') this.user.sent?.(this.#host.clock.nowMs());
    if (!later) return;
    this.#endIfDone();
    this.touch();
  }

  #endIfDone(): void {
    if (this.#state === 'finishing' && this.idle) must(this.#connection, 'a connection to end').end();
  }

  #break(reason: DownReason): void {
    this.destroy();
    this.user.broke(reason);
  }

  /**
   * Reports the overflow asynchronously, so that the listener is not re-entered while it is calling this
   * channel.
   */
  #overflow(): void {
    if (this.#overflows) return;
    this.#overflows = true;
    this.#host.clock.setTimer(0, () => {
      if (this.#state === 'gone') return;
      this.#break({ kind: 'overflow', message: 'The peer left too much unread.' });
    });
  }

  #leave(): void {
    this.#state = 'gone';
    this.#reader.stop();
    this.#inward.clear();
    this.#outward.clear();
    this.#flushTimer?.cancel();
    this.#closeTimer?.cancel();
  }

  /**
   * Returns the injected network fault for this connection. The host already applies delays to outgoing
   * connections, so for those only a drop fault is returned, which is harmless to apply twice.
   */
  #disturbance(): Disturbance | undefined {
    if (!this.#host.faults.any || this.#address === undefined) return undefined;
    const disturbance = this.#host.faults.network(this.#address);
    return this.dialled && disturbance?.drop !== true ? undefined : disturbance;
  }
}
