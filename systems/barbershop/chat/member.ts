import type { Clock, Timer } from 'holdfast/host';
import { WebSocket } from 'ws';
import type { EncodedMessageBatch } from './batch.ts';
import { limits } from './limits.ts';
import { webSocketCloseCodes } from './wire.ts';

export interface ChatSocketConnection {
  readonly socket: WebSocket;
  /** The underlying socket, which takes pre-encoded frames. */
  readonly stream: { write(frames: Buffer, onTaken: () => void): boolean };
}

export interface ChatMemberOptions extends ChatSocketConnection {
  readonly clock: Clock;
  readonly userId: number;
  /**
   * Whether the client wants presence, typing and read events in addition to chat messages and join or leave
   * notices.
   */
  readonly isLive: boolean;
  /** Messages up to this sequence number are not sent to this member. */
  readonly seq: number;
  /** Called when the connection's send backlog has drained. */
  readonly onReady: () => void;
  /** Called when the member is disconnected for reading too slowly. */
  readonly onTooSlow: () => void;
}

/**
 * One user's connection to a chat. It receives every message after its starting sequence number, once and in
 * order. Under backpressure no messages are sent or buffered, since they can be read from the database later.
 */
export class ChatMemberConnection {
  /** The sequence number after which delivery to this member started. */
  readonly firstSeq: number;
  readonly userId: number;
  readonly isLive: boolean;
  readonly #options: ChatMemberOptions;
  #seq: number;
  #presence: Buffer | undefined;
  #stalled: Timer | undefined;

  constructor(options: ChatMemberOptions) {
    this.#options = options;
    this.firstSeq = options.seq;
    this.userId = options.userId;
    this.isLive = options.isLive;
    this.#seq = options.seq;
  }

  /** The sequence number of the last message sent to this member. */
  get seq(): number {
    return this.#seq;
  }

  get isOpen(): boolean {
    return this.#options.socket.readyState === WebSocket.OPEN;
  }

  get isReady(): boolean {
    return this.#stalled === undefined && this.isOpen;
  }

  /**
   * Sends the messages that follow the last message this member received. Returns false if there is a gap.
   * Under backpressure it reports no gap, since the missed messages are delivered once the backlog has
   * drained.
   */
  deliver(batch: EncodedMessageBatch): boolean {
    if (!this.isReady) return true;
    const bytes = batch.after(this.#seq);
    if (bytes === undefined) return this.#seq >= batch.lastSeq;
    this.#seq = batch.lastSeq;
    // Write the pre-encoded frames directly, because ws would encode each frame again for each member and
    // write it separately.
    this.#options.stream.write(bytes, this.#taken);
    this.#watch();
    return true;
  }

  /** Sends an ephemeral frame, which is dropped under backpressure. */
  say(frame: Buffer): void {
    if (!this.isReady) return;
    this.#options.socket.send(frame, { binary: false }, this.#taken);
    this.#watch();
  }

  /** Sends the presence frame, unless the client already has it. */
  showPresence(frame: Buffer): void {
    if (!this.isLive || !this.isReady || this.#presence?.equals(frame)) return;
    this.#presence = frame;
    this.say(frame);
  }

  close(code: number, reason: string): void {
    this.#options.socket.close(code, reason);
  }

  /** Called when the connection has closed. */
  ended(): void {
    this.#stalled?.cancel();
  }

  #watch(): void {
    const { socket, clock, onTooSlow } = this.#options;
    if (socket.bufferedAmount <= limits.bufferedBytesMax) return;
    this.#stalled = clock.setTimer(limits.stalledMs, () => {
      this.close(webSocketCloseCodes.tooSlow, 'Too slow: come back with after.');
      onTooSlow();
    });
  }

  readonly #taken = (): void => {
    const { socket, onReady } = this.#options;
    if (this.#stalled === undefined || !this.isOpen || socket.bufferedAmount > limits.bufferedBytesMax / 2)
      return;
    this.#stalled.cancel();
    this.#stalled = undefined;
    onReady();
  };
}
