import { encodeFrame, formatPosition, type WatchFrame } from '../../network/registry/index.ts';

/** An encoded frame, shared by all watchers that receive it. */
export interface EncodedWatchFrame {
  readonly key: string;
  readonly bytes: Buffer;
  holders: number;
}

/**
 * Accounts for the frames that watchers have not read yet. Watchers share a frame's memory, so it counts
 * once, until the last of them has read it or disconnected.
 */
export class UnreadWatchFrameTracker {
  readonly #frames = new Map<string, EncodedWatchFrame>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Records that a watcher of `service` has yet to read this frame. Each call must be paired with a
   * `release`.
   */
  hold(frame: WatchFrame, service: string | undefined): EncodedWatchFrame {
    const key = keyOf(frame, service);
    const known = this.#frames.get(key);
    if (known !== undefined) {
      known.holders += 1;
      return known;
    }
    const encoded = { key, bytes: Buffer.from(encodeFrame(frame)), holders: 1 };
    this.#frames.set(key, encoded);
    this.#bytes += encoded.bytes.length;
    return encoded;
  }

  release(frame: EncodedWatchFrame): void {
    frame.holders -= 1;
    if (frame.holders > 0) return;
    this.#frames.delete(frame.key);
    this.#bytes -= frame.bytes.length;
  }
}

/**
 * Returns a frame's deduplication key. Frames with the same key are equal, because a position in the
 * registry's change history identifies one state and the change that led to it.
 */
function keyOf(frame: WatchFrame, service: string | undefined): string {
  const key = `${frame.type} ${formatPosition(frame.position)}`;
  return frame.type === 'snapshot' ? `${key} ${frame.warming} ${service ?? ''}` : key;
}
