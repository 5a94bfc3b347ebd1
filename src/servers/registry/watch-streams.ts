import type { ServerResponse } from 'node:http';
import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import {
  limits,
  type RegistryStore,
  type WatchFrame,
  type WatchRequest,
} from '../../network/registry/index.ts';
import { UnreadWatchFrameTracker } from './frames-in-flight.ts';
import { registryStoreUnavailableError } from './store-calls.ts';
import { RegistryWatchStream } from './watch-stream.ts';

export interface RegistryWatchStreamsOptions {
  readonly clock: Clock;
  /** `limits.watcherTakeMs` by default. */
  readonly takeMs?: number | undefined;
  /** Called for each watcher that is disconnected for not reading. */
  readonly onSlow: (service: string | undefined, why: string) => void;
}

interface Watch {
  readonly service: string | undefined;
  readonly stream: RegistryWatchStream;
  unwatch: (() => void) | undefined;
}

/**
 * The watch streams of a registry, each an HTTP response that lasts until either side ends it. Any client may
 * watch, so unread data is bounded: in bytes per watcher, in total bytes, and in time.
 */
export class RegistryWatchStreams {
  readonly #store: RegistryStore;
  readonly #options: RegistryWatchStreamsOptions;
  readonly #watches = new Set<Watch>();
  readonly #frames = new UnreadWatchFrameTracker();
  #isClosing = false;

  constructor(store: RegistryStore, options: RegistryWatchStreamsOptions) {
    this.#store = store;
    this.#options = options;
  }

  /**
   * Throws before any response is sent when there are too many streams, when the registry is about to stop,
   * or when its store cannot be watched.
   */
  open(response: ServerResponse, request: WatchRequest): void {
    this.#admit();
    const stream = new RegistryWatchStream(response, this.#frames);
    const watch: Watch = { service: request.service, stream, unwatch: undefined };
    this.#watches.add(watch);
    response.on('close', () => this.#drop(watch));
    let refused: string | undefined;
    watch.unwatch = this.#store.watch(
      request,
      (frame) => this.#send(watch, frame),
      (why) => {
        refused = why;
        if (response.headersSent) stream.end();
      },
    );
    if (refused !== undefined && !response.headersSent) {
      this.#drop(watch);
      throw registryStoreUnavailableError(refused);
    }
    stream.begin();
    // The stream was disconnected while it started.
    if (!this.#watches.has(watch)) watch.unwatch();
  }

  /** Ends all streams, whose watchers resume elsewhere or later, and accepts no new ones. */
  close(): void {
    this.#isClosing = true;
    for (const { stream } of this.#watches) stream.end();
  }

  #admit(): void {
    if (this.#isClosing) {
      throw new HoldfastError('unavailable', 'The registry is stopping: come back in a moment.');
    }
    if (this.#watches.size < limits.watchersMax) return;
    const text = `There are ${limits.watchersMax} watchers already, which is the most this registry serves.`;
    throw new HoldfastError('resource_exhausted', text, { retryAfterMs: 1_000 });
  }

  #send(watch: Watch, frame: WatchFrame): void {
    const { stream } = watch;
    if (!this.#watches.has(watch) || stream.hasEnded) return;
    if (stream.isCut) {
      this.#drop(watch);
      return;
    }
    const nowMs = this.#options.clock.nowMs();
    const why = this.#slowness(stream, nowMs);
    if (why !== undefined) {
      this.#cutOff(watch, why);
      return;
    }
    stream.write(this.#frames.hold(frame, watch.service), nowMs, frame.type !== 'change');
    while (this.#frames.bytes > limits.watchersUnreadBytesMax) {
      this.#cutOff(this.#longestBehind(), 'watchers left too much unread, and it is the furthest behind');
    }
  }

  /**
   * Returns why a stream's client is too slow, if it is. Every stream gets keep-alives, so each is checked
   * every `limits.keepAliveMs`.
   */
  #slowness(stream: RegistryWatchStream, nowMs: number): string | undefined {
    if (stream.isOverfull) return 'it left too much unread';
    const unreadMs = nowMs - (stream.unreadSinceMs ?? nowMs);
    const { takeMs = limits.watcherTakeMs } = this.#options;
    return unreadMs > takeMs ? 'it left something unread for too long' : undefined;
  }

  #longestBehind(): Watch {
    let longest: Watch | undefined;
    let sinceMs = Number.POSITIVE_INFINITY;
    for (const watch of this.#watches) {
      const { unreadSinceMs = Number.POSITIVE_INFINITY } = watch.stream;
      if (unreadSinceMs >= sinceMs) continue;
      longest = watch;
      sinceMs = unreadSinceMs;
    }
    return must(longest, 'a watcher that left something unread');
  }

  #cutOff(watch: Watch, why: string): void {
    this.#options.onSlow(watch.service, why);
    watch.stream.cut();
    this.#drop(watch);
  }

  #drop(watch: Watch): void {
    watch.unwatch?.();
    watch.stream.release();
    this.#watches.delete(watch);
  }
}
