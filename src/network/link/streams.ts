import type { Clock } from '../../foundation/host/index.ts';
import { InFlightMap } from '../../foundation/std/index.ts';
import type { FrameChannel } from './channel.ts';
import { StreamFlowControl } from './core/flow.ts';
import type { PeerIdentity } from './core/handshake-events.ts';
import type { LinkLimits } from './limits.ts';
import type { Link, LinkListener, LinkStream, StreamHandlers } from './link.ts';
import { decodeReasonText, encodeReasonText } from './reason.ts';
import { MultiplexedLinkStream, type StreamMultiplexerHooks } from './stream.ts';
import { frameHeaderBytes, linkFrameTypes, readU32, writeU32 } from './wire.ts';

export interface StreamMultiplexerOptions {
  readonly link: Link;
  readonly listener: LinkListener;
  readonly limits: LinkLimits;
  /** The connection. If this side dialled it, the streams that this side opens have odd ids. */
  readonly channel: FrameChannel;
  readonly clock: Clock;
  readonly peer: PeerIdentity;
}

/** Multiplexes the streams of one connection. Streams with data take turns, one frame each. */
export class StreamMultiplexer implements StreamMultiplexerHooks {
  readonly link: Link;
  readonly payloadBytesMax: number;
  readonly #options: StreamMultiplexerOptions;
  readonly #streams = new InFlightMap<number, MultiplexedLinkStream>();
  #ready: MultiplexedLinkStream[] = [];
  #closing: (() => void)[] = [];
  #opened = 0;
  #served = 0;
  #lastId: number;

  constructor(options: StreamMultiplexerOptions) {
    this.#options = options;
    this.link = options.link;
    this.payloadBytesMax = options.limits.payloadBytesMax;
    this.#lastId = options.channel.dialled ? -1 : 0;
  }

  open(kind: number, payload: Uint8Array, handlers: StreamHandlers): LinkStream | undefined {
    if (this.#opened >= this.#options.limits.streamsMax) return undefined;
    this.#opened++;
    const stream = this.#add(this.#nextId());
    stream.handlers = handlers;
    this.#options.channel.out.frame(linkFrameTypes.streamOpen, kind, stream.id, payload);
    this.#options.channel.touch();
    return stream;
  }

  /** Handles a stream frame. If it is invalid, returns a description such as "sent a frame of ...". */
  frame(type: number, kind: number, id: number, payload: Uint8Array): string | undefined {
    if (type === linkFrameTypes.streamOpen) return this.#accept(kind, id, payload);
    const stream = this.#streams.get(id);
    // The stream was reset here, and the peer has not seen that yet.
    if (stream === undefined) return undefined;
    switch (type) {
      case linkFrameTypes.streamData:
        return stream.received(payload) ? undefined : 'sent more on a stream than it may';
      case linkFrameTypes.streamEnd:
        return stream.receivedEnd() ? undefined : 'ended a stream twice';
      case linkFrameTypes.credit:
        return stream.receivedCredit(readU32(payload, 0)) ? undefined : 'granted more than there is';
      default:
        stream.broke(decodeReasonText(payload));
        return undefined;
    }
  }

  /** Queues waiting stream data, up to a bound. Returns true if more is waiting. */
  fill(): boolean {
    const { limits } = this.#options;
    let roomBytes = limits.streamFlushBytesMax;
    while (roomBytes > 0) {
      const stream = this.#ready.shift();
      if (stream === undefined) return false;
      stream.isReady = false;
      // Headers count too, so that the budget also bounds a run of one-byte frames.
      roomBytes -= frameHeaderBytes + this.#send(stream);
    }
    return this.#ready.length > 0;
  }

  /** Closes all streams because the link is down. */
  drop(reason: string): void {
    this.#ready = [];
    for (const [, stream] of this.#streams) stream.broke(reason);
    this.#closeAll();
  }

  ready(stream: MultiplexedLinkStream): void {
    if (stream.isReady || stream.isOver || !(stream.flow.sendable || stream.endsNow)) return;
    stream.isReady = true;
    this.#ready.push(stream);
    this.#options.channel.touch();
  }

  grant(id: number, byteCount: number): void {
    const payload = new Uint8Array(4);
    writeU32(payload, 0, byteCount);
    this.#options.channel.out.frame(linkFrameTypes.credit, 0, id, payload);
    this.#options.channel.touch();
  }

  reset(id: number, reason: string): void {
    this.#options.channel.out.frame(linkFrameTypes.streamReset, 0, id, encodeReasonText(reason));
    this.#options.channel.touch();
  }

  over(stream: MultiplexedLinkStream): void {
    if (!this.#streams.delete(stream.id)) return;
    if (this.#isOwn(stream.id)) this.#opened--;
    else this.#served--;
  }

  closeLater(stream: MultiplexedLinkStream, reason: string): void {
    if (this.#closing.length === 0) this.#options.clock.setTimer(0, () => this.#closeAll());
    this.#closing.push(() => stream.handlers?.closed(reason));
  }

  #send(stream: MultiplexedLinkStream): number {
    const { limits, channel } = this.#options;
    let sentBytes = 0;
    if (stream.flow.sendable) {
      const bytes = stream.flow.take(limits.streamFrameBytesMax);
      sentBytes = bytes.length;
      channel.out.frame(linkFrameTypes.streamData, 0, stream.id, bytes);
    }
    if (stream.endsNow) {
      channel.out.frame(linkFrameTypes.streamEnd, 0, stream.id);
      stream.endSent();
    }
    this.ready(stream);
    stream.checkWritable();
    return sentBytes;
  }

  #accept(kind: number, id: number, payload: Uint8Array): string | undefined {
    const { listener, limits } = this.#options;
    if (this.#isOwn(id) || this.#streams.has(id)) return 'opened a stream under a number that is taken';
    if (this.#served >= limits.streamsServedMax) {
      this.reset(id, 'Too many streams are open.');
      return undefined;
    }
    this.#served++;
    const stream = this.#add(id);
    const handlers = listener.stream?.(this.link, kind, payload, stream);
    if (handlers !== undefined) stream.handlers = handlers;
    else stream.reset('No handler accepts this stream.');
    return undefined;
  }

  #add(id: number): MultiplexedLinkStream {
    const { peer, limits } = this.#options;
    const stream = new MultiplexedLinkStream(
      this,
      id,
      new StreamFlowControl(peer.streamWindowBytes, limits.streamWindowBytes),
    );
    this.#streams.set(id, stream);
    return stream;
  }

  #nextId(): number {
    do this.#lastId = (this.#lastId + 2) >>> 0;
    while (this.#streams.has(this.#lastId));
    return this.#lastId;
  }

  #isOwn(id: number): boolean {
    return (id % 2 === 1) === this.#options.channel.dialled;
  }

  #closeAll(): void {
    const closing = this.#closing;
    this.#closing = [];
    for (const close of closing) close();
  }
}
