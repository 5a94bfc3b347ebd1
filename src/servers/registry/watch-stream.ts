import type { ServerResponse } from 'node:http';
import { startEventStream } from '../../application/service/index.ts';
import { limits } from '../../network/registry/index.ts';
import type { EncodedWatchFrame, UnreadWatchFrameTracker } from './frames-in-flight.ts';

interface Unread {
  readonly frame: EncodedWatchFrame;
  readonly sinceMs: number;
  readonly isBeginning: boolean;
}

/** One watcher's HTTP response, and its unread backlog. */
export class RegistryWatchStream {
  readonly #response: ServerResponse;
  readonly #frames: UnreadWatchFrameTracker;
  /** The unread frames, in send order, which is also the order in which they are read. */
  #unread: Unread[] = [];
  /** Excludes the initial frames, which have to get through whatever their size. */
  #queuedBytes = 0;
  #hasBegun = false;

  constructor(response: ServerResponse, frames: UnreadWatchFrameTracker) {
    this.#response = response;
    this.#frames = frames;
  }

  /** The time since which the oldest unread frame has been waiting. */
  get unreadSinceMs(): number | undefined {
    return this.#unread[0]?.sinceMs;
  }

  get isOverfull(): boolean {
    return this.#queuedBytes > limits.watcherQueueBytesMax;
  }

  /** Starts the response. Its content may follow later. */
  begin(): void {
    if (this.#response.headersSent || this.isCut) return;
    startEventStream(this.#response);
  }

  /** Writes a frame. `isLastOfBeginning` means that no further initial frame follows it. */
  write(frame: EncodedWatchFrame, nowMs: number, isLastOfBeginning: boolean): void {
    this.begin();
    const unread = { frame, sinceMs: nowMs, isBeginning: !this.#hasBegun };
    this.#hasBegun ||= isLastOfBeginning;
    this.#unread.push(unread);
    if (!unread.isBeginning) this.#queuedBytes += frame.bytes.length;
    this.#response.write(frame.bytes, () => this.#taken());
  }

  end(): void {
    this.#response.end();
  }

  /** Destroys the whole connection, so that nothing is retained for a second request pipelined on it. */
  cut(): void {
    this.#response.req.socket.destroy();
  }

  get isCut(): boolean {
    return this.#response.req.socket.destroyed;
  }

  get hasEnded(): boolean {
    return this.#response.writableEnded;
  }

  /** Releases all unread frames. */
  release(): void {
    for (const { frame } of this.#unread) this.#frames.release(frame);
    this.#unread = [];
  }

  #taken(): void {
    const taken = this.#unread.shift();
    if (taken === undefined) return;
    if (!taken.isBeginning) this.#queuedBytes -= taken.frame.bytes.length;
    this.#frames.release(taken.frame);
  }
}
