import type { Clock, Connection, ConnectionHandlers, Timer } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  drive,
  ignore,
  type KnownOptions,
  MalformedBytes,
  must,
  type Observe,
  unreachable,
} from '../../../foundation/std/index.ts';
import { type Link, type LinkHost, Links } from '../../../network/link/index.ts';
import {
  InvalidationPublisher,
  type InvalidationPublisherEffect,
  type InvalidationPublisherEvent,
} from '../core/publisher.ts';
import { describeCacheMessage } from '../describe-message.ts';
import type { SourceEvent } from '../events.ts';
import { limits } from '../limits.ts';
import { cacheMessageKinds, decodeVarintPayload, encodeInvalidation, encodeLeaseGrant } from '../wire.ts';

export interface InvalidationSourceOptions {
  readonly host: LinkHost;
  /** Where this process can be dialled, `host:port`. */
  readonly address: string;
  /** Unique for this incarnation of the process, in printable ASCII. */
  readonly session: string;
  readonly clusterKey?: string | undefined;
  readonly observe?: Observe<SourceEvent> | undefined;
}

const sourceOptions: KnownOptions<InvalidationSourceOptions> = {
  host: true,
  address: true,
  session: true,
  clusterKey: true,
  observe: true,
};

/**
 * Sends invalidations from the origin to every subscribed cache. After a start, the first one is delayed by
 * up to `leaseMs`, because leases of the previous incarnation may still be valid.
 */
export class InvalidationSource {
  readonly #clock: Clock;
  readonly #observe: Observe<SourceEvent>;
  readonly #links: Links;
  readonly #publisher: InvalidationPublisher;
  readonly #step: (event: InvalidationPublisherEvent) => void;
  /** The incarnation of the process at the other end of each link. */
  readonly #names = new Map<Link, string>();
  readonly #up = new Map<string, Link>();
  #timer: Timer | undefined;
  #onClosed: (() => void) | undefined;

  constructor(options: InvalidationSourceOptions) {
    checkOptions('InvalidationSource', options, sourceOptions);
    const { host, address, session, clusterKey, observe = ignore } = options;
    this.#clock = host.clock;
    this.#observe = observe;
    this.#publisher = new InvalidationPublisher(host.clock.nowMs());
    this.#step = drive(this.#publisher, (effect) => this.#run(effect));
    this.#links = new Links({
      host,
      address,
      session,
      clusterKey,
      observe: (event) => observe({ type: 'link', event }),
      describe: describeCacheMessage,
      listener: {
        up: (link, peer) => this.#wentUp(link, `${link.address} ${peer.session}`),
        down: (link) => this.#wentDown(link),
        message: (link, kind, payload) => this.#message(link, kind, payload),
      },
    });
  }

  /** Takes over a connection that begins with `linkMagic`. */
  accept(connection: Connection): ConnectionHandlers {
    return this.#links.accept(connection);
  }

  /**
   * Invalidates these keys at every subscriber; a load must already return their new values. `done` is called
   * once all subscribers have applied this and all earlier invalidations, or their leases have expired, which
   * takes at most `leaseMs`. Acknowledge the change only then. A repeated response to an earlier change must
   * publish too; without keys, that only waits for earlier invalidations.
   */
  publish(keys: readonly string[], done: () => void): void {
    this.#step({ type: 'published', keys, done, nowMs: this.#clock.nowMs() });
    this.#arm();
  }

  /**
   * Waits up to `leaseMs` for pending invalidations to complete, then closes the connections to the
   * subscribers.
   */
  close(done: () => void): void {
    this.#onClosed = done;
    this.#closeIdle();
  }

  #wentUp(link: Link, name: string): void {
    this.#names.set(link, name);
    this.#up.set(name, link);
  }

  #wentDown(link: Link): void {
    const from = must(this.#names.get(link), 'the name of a link that was up');
    this.#names.delete(link);
    this.#up.delete(from);
    this.#step({ type: 'down', from });
  }

  #message(link: Link, kind: number, payload: Uint8Array): void {
    const from = must(this.#names.get(link), 'the name of a link that is up');
    const event = eventOf(from, kind, payload, this.#clock.nowMs());
    if (event === undefined) this.#observe({ type: 'garbage', address: link.address });
    else this.#step(event);
    this.#closeIdle();
  }

  #run(effect: InvalidationPublisherEffect): void {
    switch (effect.type) {
      // If the link cannot queue a message, the message is dropped, and the subscriber notices the gap in the
      // sequence numbers.
      case 'grant': {
        const { askedMs, number } = effect;
        const grant = encodeLeaseGrant({ askedMs, leaseMs: limits.leaseMs, number });
        this.#up.get(effect.to)?.send(cacheMessageKinds.grant, grant);
        return;
      }
      case 'tell':
        this.#up
          .get(effect.to)
          ?.send(cacheMessageKinds.told, encodeInvalidation(effect.number, effect.keys));
        return;
      case 'done':
        this.#clock.setTimer(0, effect.done);
        return;
      case 'lapsed':
      case 'refused':
        this.#observe(effect);
        return;
      default:
        unreachable(effect);
    }
  }

  /** One timer suffices, because a later invalidation is never due before an earlier one. */
  #arm(): void {
    if (this.#timer !== undefined || this.#publisher.isIdle) return;
    this.#timer = this.#clock.setTimer(this.#publisher.dueMs - this.#clock.nowMs(), () => {
      this.#timer = undefined;
      this.#step({ type: 'woken', nowMs: this.#clock.nowMs() });
      this.#arm();
      this.#closeIdle();
    });
  }

  #closeIdle(): void {
    const done = this.#onClosed;
    if (done === undefined || !this.#publisher.isIdle) return;
    this.#onClosed = undefined;
    this.#timer?.cancel();
    this.#links.close(done);
  }
}

/** Returns undefined for an invalid message. */
function eventOf(
  from: string,
  kind: number,
  payload: Uint8Array,
  nowMs: number,
): InvalidationPublisherEvent | undefined {
  try {
    if (kind === cacheMessageKinds.ask)
      return { type: 'asked', from, askedMs: decodeVarintPayload(payload), nowMs };
    if (kind === cacheMessageKinds.confirm)
      return { type: 'confirmed', from, number: decodeVarintPayload(payload), nowMs };
    return kind === cacheMessageKinds.leave ? { type: 'left', from, nowMs } : undefined;
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}
