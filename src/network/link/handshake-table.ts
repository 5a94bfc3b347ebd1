import type { Connection } from '../../foundation/host/index.ts';
import { assert, must } from '../../foundation/std/index.ts';
import { parseAddress } from './address.ts';
import { FrameChannel, type LinkHost } from './channel.ts';
import { LinkHandshake, type LinkHandshakeOptions } from './core/handshake.ts';
import { type HelloMessage, nonceBytes } from './hello.ts';
import type { LinkLimits } from './limits.ts';
import { type HandshakeResultListener, HandshakingConnection } from './pending-connection.ts';
import { linkVersionMax, linkVersionMin } from './wire.ts';

export interface LinkHandshakeTrackerOptions {
  readonly host: LinkHost;
  readonly limits: LinkLimits;
  readonly address: string;
  readonly session: string;
  readonly hello: () => Uint8Array;
  readonly checkHello: LinkHandshakeOptions['checkHello'];
  readonly prefaceFor: ((address: string) => Uint8Array | undefined) | undefined;
  readonly mac: LinkHandshakeOptions['mac'];
  readonly versions: { readonly min: number; readonly max: number } | undefined;
  readonly seen: (address: string, session: string) => number;
  readonly owner: HandshakeResultListener;
  /** Called before input from a connection is processed. */
  readonly onInput: () => void;
  /** Called when the last channel has closed. */
  readonly onEmpty: () => void;
}

/**
 * Tracks all connections of a process's links, and the handshakes of those that are not links yet. Invariant:
 * at most `handshakesMax` accepted connections are not links.
 */
export class LinkHandshakeTracker {
  readonly #options: LinkHandshakeTrackerOptions;
  readonly #channels = new Set<FrameChannel>();
  readonly #pending = new Set<HandshakingConnection>();
  /** Accepted connections that are not links yet, oldest first. */
  readonly #accepted = new Map<FrameChannel, HandshakingConnection>();
  readonly #unwatchFaults: () => void;
  #closed = false;

  constructor(options: LinkHandshakeTrackerOptions) {
    this.#options = options;
    this.#unwatchFaults = options.host.faults.onChange(() => {
      for (const channel of this.#channels) channel.review();
    });
  }

  get isEmpty(): boolean {
    return this.#channels.size === 0;
  }

  dial(address: string): HandshakingConnection {
    const { pending, channel } = this.#createPending(address);
    channel.attach(this.#options.host.network.connect(parseAddress(address), channel));
    pending.start(channel);
    return pending;
  }

  accept(connection: Connection): FrameChannel {
    const { pending, channel } = this.#createPending(undefined, connection.checkService);
    if (this.#accepted.size >= this.#options.limits.handshakesMax) this.#evictOne();
    this.#accepted.set(channel, pending);
    channel.attach(connection);
    pending.start(channel);
    if (this.#closed) pending.giveUp();
    return channel;
  }

  /** Records that the connection has become a link. */
  admitted(pending: HandshakingConnection): void {
    this.#pending.delete(pending);
    if (pending.channel !== undefined) this.#accepted.delete(pending.channel);
  }

  /** Aborts the handshakes in progress. */
  close(): void {
    this.#closed = true;
    this.#unwatchFaults();
    for (const pending of this.#pending) pending.giveUp();
    this.#pending.clear();
  }

  /**
   * Evicts a pending connection to make room for a new one: the oldest that has sent no hello frame, or else
   * the oldest of all. Idle unauthenticated connections therefore cannot lock a peer out.
   */
  #evictOne(): void {
    const accepted = [...this.#accepted];
    const silent = accepted.find(([, pending]) => pending.address === undefined);
    const [channel, pending] = must(silent ?? accepted[0], 'a stranger to turn away');
    this.#accepted.delete(channel);
    pending.turnAway();
  }

  #createPending(
    expected: string | undefined,
    checkService?: Connection['checkService'],
  ): {
    readonly pending: HandshakingConnection;
    readonly channel: FrameChannel;
  } {
    const { host, limits, owner, mac, checkHello, seen, onInput, onEmpty } = this.#options;
    const role = expected === undefined ? 'acceptor' : 'dialler';
    const handshake = new LinkHandshake({
      role,
      own: this.#hello(),
      expected,
      mac,
      checkHello,
      checkService,
      seen,
    });
    const pending = new HandshakingConnection({ handshake, owner, expected, clock: host.clock, limits });
    const channel = new FrameChannel({
      host,
      limits,
      dialled: expected !== undefined,
      address: expected,
      preface: expected === undefined ? undefined : this.#options.prefaceFor?.(expected),
      user: pending,
      onInput,
      onGone: (gone) => {
        this.#channels.delete(gone);
        this.#pending.delete(pending);
        this.#accepted.delete(gone);
        if (this.#channels.size === 0) onEmpty();
      },
    });
    this.#pending.add(pending);
    this.#channels.add(channel);
    return { pending, channel };
  }

  #hello(): HelloMessage {
    const { address, session, hello, limits, host, mac, versions } = this.#options;
    const payload = hello();
    assert(payload.length <= limits.helloBytesMax, 'a hello is within helloBytesMax');
    return {
      versionMin: versions?.min ?? linkVersionMin,
      versionMax: versions?.max ?? linkVersionMax,
      keyed: mac !== undefined,
      nonce: host.random.bytes(nonceBytes),
      streamWindowBytes: limits.streamWindowBytes,
      address,
      session,
      payload,
      service: host.serviceName,
    };
  }
}
