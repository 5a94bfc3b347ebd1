import type { Clock, Timer } from '../../foundation/host/index.ts';
import { assert, InFlightMap, type Observe } from '../../foundation/std/index.ts';
import type { FrameChannel, FrameChannelListener } from './channel.ts';
import type { PeerIdentity } from './core/handshake-events.ts';
import { LivenessMonitor } from './core/liveness.ts';
import { PendingRequests } from './core/requests.ts';
import type { LinkEvent } from './events.ts';
import type { LinkLimits } from './limits.ts';
import type { DownReason, Link, LinkListener, LinkStream, RequestOutcome, StreamHandlers } from './link.ts';
import type { LinkMessageRecorder } from './message-recorder.ts';
import { pauseTolerantTimer } from './patient-timer.ts';
import { decodeReasonText, encodeReasonText } from './reason.ts';
import { ServedLinkRequest, type ServedRequestSession } from './served-request.ts';
import { StreamMultiplexer } from './streams.ts';
import { linkFrameTypes, traceparentBytes } from './wire.ts';

const nothing: Uint8Array = new Uint8Array(0);

interface Waiting {
  readonly done: (outcome: RequestOutcome) => void;
  readonly timer: Timer | undefined;
}

export interface LinkSessionOptions {
  readonly link: Link;
  readonly listener: LinkListener;
  readonly channel: FrameChannel;
  readonly clock: Clock;
  readonly limits: LinkLimits;
  readonly peer: PeerIdentity;
  readonly observe: Observe<LinkEvent>;
  readonly recorder?: LinkMessageRecorder | undefined;
  /**
   * Called when the session breaks. The owner must then call `settle` to end the session's requests and
   * streams.
   */
  readonly onBroken: (reason: DownReason) => void;
}

/**
 * One connection of a link, from the end of its handshake. Invariant: once the session has ended, the
 * listener gets no further input from it, and all its requests and streams end.
 */
export class LinkSession implements FrameChannelListener, ServedRequestSession {
  readonly liveness: LivenessMonitor;
  readonly channel: FrameChannel;
  readonly #options: LinkSessionOptions;
  readonly #requests: PendingRequests<Waiting>;
  readonly #streams: StreamMultiplexer;
  /** The peer's requests whose handlers want to know if they are abandoned, by id. */
  readonly #watched = new InFlightMap<number, ServedLinkRequest>();
  #sentMessages = 0;
  #receivedMessages = 0;
  #served = 0;
  #servedBytes = 0;
  #owesDrained = false;
  /** The trace context of the next message. */
  #traceparent: string | undefined;
  #over = false;
  /** How many queued bytes had been sent when the session ended. */
  #leftBytes = 0;

  constructor(options: LinkSessionOptions) {
    const { link, listener, channel, clock, limits, peer } = options;
    this.#options = options;
    this.channel = channel;
    this.liveness = new LivenessMonitor(limits, clock.nowMs());
    this.#requests = new PendingRequests(limits.requestsMax);
    this.#streams = new StreamMultiplexer({ link, listener, limits, channel, clock, peer });
  }

  get #hasRoom(): boolean {
    return this.channel.out.bytes < this.#options.limits.queueBytesMax;
  }

  send(kind: number, payload: Uint8Array, traceparent?: string): boolean {
    if (!this.#hasRoom) {
      this.#owesDrained = true;
      return false;
    }
    if (traceparent !== undefined) {
      assert(traceparent.length === traceparentBytes, 'a traceparent is one of version 00');
      this.#put(linkFrameTypes.trace, 0, 0, Buffer.from(traceparent, 'latin1'));
    }
    this.#put(linkFrameTypes.message, kind, 0, payload);
    this.#sentMessages += 1;
    this.#options.recorder?.sent(this.#options.link, this.#sentMessages, kind, payload);
    return true;
  }

  request(
    kind: number,
    payload: Uint8Array,
    timeoutMs: number,
    done: (outcome: RequestOutcome) => void,
  ): number | undefined {
    if (!this.#hasRoom || this.#requests.full) return undefined;
    const id = this.#requests.nextId();
    const timer = timeoutMs === Number.POSITIVE_INFINITY ? undefined : this.#timeOut(id, timeoutMs);
    this.#put(linkFrameTypes.request, kind, id, payload);
    this.#requests.add(id, { done: { done, timer }, position: this.channel.out.totalBytes });
    this.channel.countFrame();
    return id;
  }

  cancel(id: number): void {
    if (!this.#over) this.#put(linkFrameTypes.cancel, 0, id);
  }

  #timeOut(id: number, timeoutMs: number): Timer {
    const { clock, limits } = this.#options;
    return pauseTolerantTimer(clock, limits, timeoutMs, () =>
      this.#requests.take(id)?.done.done({ kind: 'timeout' }),
    );
  }

  openStream(kind: number, payload: Uint8Array, handlers: StreamHandlers): LinkStream | undefined {
    assertSendable(kind, payload, this.#options.limits);
    return this.#hasRoom ? this.#streams.open(kind, payload, handlers) : undefined;
  }

  /** Closes the session gracefully, after the queued output has been sent. */
  close(): void {
    if (this.#over) return;
    this.#over = true;
    const { out } = this.channel;
    out.frame(linkFrameTypes.close);
    this.#leftBytes = out.totalBytes;
    this.channel.finish();
  }

  /** Drops the session and discards the queued output. */
  drop(reason: DownReason): void {
    if (this.#over) return;
    this.#over = true;
    const { out } = this.channel;
    this.#leftBytes = out.totalBytes - out.bytes;
    out.clear();
    // A graceful close by the peer is answered with a graceful end, not a reset.
    if (reason.kind === 'closed') this.channel.finish();
    else this.channel.destroy();
  }

  /** Ends all requests and streams. Called once the session has ended and its link is down. */
  settle(reason: DownReason): void {
    for (const { done, position } of this.#requests.takeAll()) {
      done.timer?.cancel();
      done.done({ kind: 'down', mayHaveBeenDelivered: position <= this.#leftBytes });
    }
    this.#streams.drop(reason.message);
    for (const [, request] of this.#watched) request.abandon();
    this.#watched.clear();
  }

  /** Runs the liveness check and sends a heartbeat if one is due. */
  beat(nowMs: number): void {
    // While reading is paused, the peer does not count as silent.
    if (this.channel.held) this.heard(nowMs);
    for (const pulse of this.liveness.beat(nowMs)) {
      if (pulse === 'silent') {
        const { link, listener, observe } = this.#options;
        observe({ type: 'silent', address: link.address });
        listener.silent?.(link);
      } else if (pulse === 'heartbeat' && this.channel.idle) this.#put(linkFrameTypes.heartbeat, 0, 0);
      else if (pulse === 'dead') {
        const { deadMs } = this.#options.limits;
        this.broke({ kind: 'dead', message: `Nothing was heard of the peer for ${deadMs} ms.` });
      }
    }
  }

  heard(nowMs: number): void {
    const silentMs = this.liveness.heard(nowMs);
    if (silentMs === undefined) return;
    const { link, listener, observe } = this.#options;
    observe({ type: 'heard', address: link.address, silentMs });
    listener.heard?.(link, silentMs);
  }

  sent(nowMs: number): void {
    this.liveness.sent(nowMs);
  }

  fill(): boolean {
    const { link, listener, limits } = this.#options;
    if (this.#owesDrained && this.channel.out.bytes < limits.queueBytesMax / 2) {
      this.#owesDrained = false;
      listener.drained?.(link);
    }
    if (this.#over) return false;
    const more = this.#streams.fill();
    return more || this.#owesDrained;
  }

  broke(reason: DownReason): void {
    if (this.#over) return;
    this.drop(reason);
    this.#options.onBroken(reason);
  }

  frame(type: number, kind: number, id: number, payload: Uint8Array): void {
    const { link, listener } = this.#options;
    if (type === linkFrameTypes.message) {
      const traceparent = this.#traceparent;
      this.#traceparent = undefined;
      this.#receivedMessages += 1;
      this.#options.recorder?.received(link, this.#receivedMessages);
      listener.message(link, kind, payload, traceparent);
    } else if (type === linkFrameTypes.request) this.#serve(kind, id, payload);
    else if (type === linkFrameTypes.cancel) this.#watched.get(id)?.abandon();
    else if (type === linkFrameTypes.answer) this.#onResponse(id, { kind: 'answered', payload });
    else if (type === linkFrameTypes.rejection) {
      this.#onResponse(id, { kind: 'refused', reason: decodeReasonText(payload) });
    } else if (type >= linkFrameTypes.streamOpen && type <= linkFrameTypes.credit) {
      const problem = this.#streams.frame(type, kind, id, payload);
      if (problem !== undefined) this.broke({ kind: 'garbage', message: `The peer ${problem}.` });
    } else this.#control(type, payload);
  }

  #control(type: number, payload: Uint8Array): void {
    switch (type) {
      case linkFrameTypes.heartbeat:
        return;
      case linkFrameTypes.trace:
        this.#traceparent = Buffer.from(payload).toString('latin1');
        return;
      case linkFrameTypes.close:
        this.broke({ kind: 'closed', message: 'The peer has closed the link.' });
        return;
      case linkFrameTypes.refuse:
        // This side chose the connection as the link after the peer had already abandoned it.
        this.broke({ kind: 'lost', message: decodeReasonText(payload) });
        return;
      default:
        this.broke({
          kind: 'garbage',
          message: `The peer sent a frame of type ${type} after the handshake.`,
        });
    }
  }

  #serve(kind: number, id: number, payload: Uint8Array): void {
    const { link, listener, limits } = this.#options;
    if (listener.request === undefined) this.#reject(id, 'No handler accepts requests there.');
    else if (this.#served >= limits.requestsServedMax)
      this.#reject(id, 'Too many requests are in flight there.');
    else {
      this.#countServed(1, payload.length);
      listener.request(link, kind, payload, new ServedLinkRequest(this, id, payload.length));
    }
  }

  #countServed(requests: number, bytes: number): void {
    this.#served += requests;
    this.#servedBytes += bytes;
    this.channel.hold(this.#servedBytes > this.#options.limits.requestsServedBytesMax);
  }

  watch(request: ServedLinkRequest): void {
    if (this.#over) request.abandon();
    else this.#watched.set(request.id, request);
  }

  respond({ id, payloadBytes }: ServedLinkRequest, response: Uint8Array | string): void {
    if (this.#over) return;
    this.#watched.delete(id);
    this.#countServed(-1, -payloadBytes);
    if (typeof response === 'string') this.#reject(id, response);
    else this.#put(linkFrameTypes.answer, 0, id, response);
    this.channel.countFrame();
  }

  #reject(id: number, reason: string): void {
    this.#put(linkFrameTypes.rejection, 0, id, encodeReasonText(reason));
  }

  /** A response to a request that is no longer pending is ignored. */
  #onResponse(id: number, outcome: RequestOutcome): void {
    const pending = this.#requests.take(id);
    pending?.done.timer?.cancel();
    pending?.done.done(outcome);
  }

  #put(type: number, kind: number, id: number, payload = nothing): void {
    assertSendable(kind, payload, this.#options.limits);
    this.channel.out.frame(type, kind, id, payload);
    this.channel.touch();
  }
}

function assertSendable(kind: number, payload: Uint8Array, limits: LinkLimits): void {
  assert(payload.length <= limits.payloadBytesMax, 'a payload is within payloadBytesMax');
  assert(kind >>> 0 === kind && kind < 0x1_0000, 'a kind is a whole number below 2^16');
}
