import { createHmac } from 'node:crypto';
import { acceptedClusterKeys } from '../../foundation/cluster-key/index.ts';
import type { Connection, ConnectionHandlers } from '../../foundation/host/index.ts';
import {
  checkOptions,
  HoldfastError,
  ignore,
  type KnownOptions,
  must,
  type Observe,
} from '../../foundation/std/index.ts';
import { parseAddress } from './address.ts';
import type { LinkHost } from './channel.ts';
import {
  isDuplicateConnectionArbiter,
  lastSeenConnectionNumber,
  shouldAdoptConnection,
  shouldSwitchConnection,
} from './core/contest.ts';
import type { HandshakeRefusal, PeerIdentity } from './core/handshake-events.ts';
import type { LinkEvent } from './events.ts';
import { LinkHandshakeTracker } from './handshake-table.ts';
import { HeartbeatTimer } from './heartbeat-timer.ts';
import { isValidSessionId } from './hello.ts';
import { limits as defaults, type LinkLimits } from './limits.ts';
import type { Link, LinkListener } from './link.ts';
import { type DescribeLinkMessage, LinkMessageRecorder } from './message-recorder.ts';
import { PeerLink } from './peer-link.ts';
import type { HandshakingConnection } from './pending-connection.ts';
import { isPermanentRefusal } from './refusal.ts';

export interface LinksOptions {
  readonly host: LinkHost;
  /** The `host:port` at which this process can be dialled, which is also its identity. */
  readonly address: string;
  /** Unique for this incarnation of the process: printable ASCII, up to `sessionBytesMax` bytes. */
  readonly session: string;
  /** Sent to each peer in the handshake, up to `helloBytesMax` bytes. It is authenticated but not secret. */
  readonly hello?: (() => Uint8Array) | undefined;
  /** Checks an authenticated peer's `hello`. Returns the problem and its remedy to refuse the peer. */
  readonly checkHello?: ((hello: Uint8Array) => string | undefined) | undefined;
  /** The key that all processes of the cluster share. Without it, any process without a key can connect. */
  readonly clusterKey?: string | undefined;
  readonly listener: LinkListener;
  readonly limits?: Partial<LinkLimits> | undefined;
  readonly observe?: Observe<LinkEvent> | undefined;
  /** @internal Without it, the messages are left out of the process's message record. */
  readonly describe?: DescribeLinkMessage | undefined;
  /** @internal Returns bytes that are sent before the magic when this address is dialled. */
  readonly prefaceFor?: ((address: string) => Uint8Array | undefined) | undefined;
  /** The supported protocol versions. Only tests override the defaults from wire.ts. */
  readonly versions?: { readonly min: number; readonly max: number } | undefined;
}

const linksOptions: KnownOptions<LinksOptions> = {
  host: true,
  address: true,
  session: true,
  hello: true,
  checkHello: true,
  clusterKey: true,
  listener: true,
  limits: true,
  observe: true,
  describe: true,
  prefaceFor: true,
  versions: true,
};

/** The links of one process: at most one to each other process, regardless of which side dialled. */
export class Links {
  readonly #options: LinksOptions;
  readonly #limits: LinkLimits;
  readonly #observe: Observe<LinkEvent>;
  readonly #heartbeatTimer: HeartbeatTimer;
  readonly #handshakes: LinkHandshakeTracker;
  readonly #links = new Map<string, PeerLink>();
  #adoptions = 0;
  #closed = false;
  #done: (() => void) | undefined;

  /** Throws `invalid_argument` for an invalid address, session or key. */
  constructor(options: LinksOptions) {
    checkOptions('Links', options, linksOptions);
    const { host, address, session, clusterKey, listener, versions, hello } = options;
    parseAddress(address);
    this.#options = options;
    const limits = { ...defaults, ...options.limits };
    this.#limits = limits;
    this.#observe = options.observe ?? ignore;
    if (!isValidSessionId(session) || clusterKey === '') {
      const message =
        `A session has 1 to ${limits.sessionBytesMax} characters of printable ASCII, ` +
        'and a cluster key at least one byte.';
      throw new HoldfastError('invalid_argument', message);
    }
    this.#heartbeatTimer = new HeartbeatTimer(host.clock, limits, (pausedMs) => {
      this.#observe({ type: 'paused', pausedMs });
      listener.paused?.(pausedMs);
    });
    this.#handshakes = new LinkHandshakeTracker({
      host,
      limits,
      address,
      session,
      versions,
      hello: hello ?? (() => new Uint8Array(0)),
      checkHello: options.checkHello,
      prefaceFor: options.prefaceFor,
      mac: clusterKey === undefined ? undefined : (bytes) => hmacs(clusterKey, bytes),
      seen: (peer, incarnation) => lastSeenConnectionNumber(this.#links.get(peer)?.seen, incarnation),
      owner: {
        judge: (peer, seen) => this.#judge(peer, seen),
        settled: (pending, peer, number) => this.#settled(pending, peer, number),
        refused: (pending, refusal, there) => this.#refused(pending, refusal, there),
        failed: (pending) => this.#dialler(pending)?.dialFailed(pending, false),
      },
      onInput: () => this.#heartbeatTimer.catchUp(),
      onEmpty: () => this.#gone(),
    });
  }

  get address(): string {
    return this.#options.address;
  }

  get session(): string {
    return this.#options.session;
  }

  /**
   * Keeps a link to that address until it is closed. An existing link is reused, even one that the peer
   * dialled. Throws `invalid_argument` for an invalid address, and `resource_exhausted` over `linksMax`.
   */
  connect(address: string): Link {
    parseAddress(address);
    if (this.#closed) throw new HoldfastError('failed_precondition', 'These links are closed.');
    const known = this.#links.get(address);
    const link = known === undefined || known.closed ? this.#add(address) : known;
    if (link === undefined) {
      throw new HoldfastError('resource_exhausted', `${this.#tooMany().why} Close some.`);
    }
    link.want();
    return link;
  }

  /**
   * Takes over an accepted connection that begins, or may still begin, with the link protocol's magic bytes.
   */
  accept(connection: Connection): ConnectionHandlers {
    return this.#handshakes.accept(connection);
  }

  /** Returns the links that are up, or that this process keeps trying to connect. */
  links(): Iterable<Link> {
    return [...this.#links.values()].filter((link) => !link.closed);
  }

  /**
   * Closes every link. `done` is called once all connections are closed, which takes about `closeMs` at most.
   */
  close(done?: () => void): void {
    const { clock } = this.#options.host;
    this.#done = done;
    if (!this.#closed) {
      this.#closed = true;
      this.#handshakes.close();
      for (const link of [...this.#links.values()]) link.close();
    }
    if (this.#handshakes.isEmpty) clock.setTimer(0, () => this.#gone());
  }

  #gone(): void {
    if (!this.#closed) return;
    const done = this.#done;
    this.#done = undefined;
    done?.();
  }

  #add(address: string): PeerLink | undefined {
    if (this.#links.size >= this.#limits.linksMax && !this.#links.has(address)) return undefined;
    const { host, listener, session, describe } = this.#options;
    const link = new PeerLink({
      recorder: host.messages && describe && new LinkMessageRecorder(host.messages, session, describe),
      address,
      clock: host.clock,
      random: () => host.random.fraction(),
      limits: this.#limits,
      listener,
      observe: this.#observe,
      heartbeatTimer: this.#heartbeatTimer,
      dial: () => this.#handshakes.dial(address),
      onForgotten: (forgotten) => {
        if (this.#links.get(address) === forgotten) this.#links.delete(address);
      },
    });
    this.#links.set(address, link);
    return link;
  }

  /**
   * Accepts a connection as the link, or refuses it, when this side is the one that decides (the arbiter,
   * which has the smaller address).
   */
  #judge(peer: PeerIdentity, seen: number): number | HandshakeRefusal {
    const link = this.#links.get(peer.address);
    if (!shouldAdoptConnection(link?.present, { session: peer.session, seen })) {
      return { reason: 'duplicate', why: 'There is a link already.' };
    }
    if (link === undefined && this.#links.size >= this.#limits.linksMax) {
      return this.#tooMany();
    }
    return ++this.#adoptions;
  }

  #settled(pending: HandshakingConnection, peer: PeerIdentity, number: number): void {
    this.#handshakes.admitted(pending);
    const channel = must(pending.channel, 'the channel of a handshake');
    const link = this.#links.get(peer.address) ?? this.#add(peer.address);
    if (link === undefined) {
      channel.destroy();
      this.#observe({ type: 'refused', address: peer.address, there: false, ...this.#tooMany() });
      return;
    }
    if (!isDuplicateConnectionArbiter(this.address, peer.address)) {
      const adoption = { session: peer.session, number };
      if (!shouldSwitchConnection(link.seen, adoption)) {
        channel.destroy();
        link.dialFailed(pending, false);
        return;
      }
      link.seen = adoption;
    }
    link.stand(channel, peer, number);
  }

  #tooMany(): HandshakeRefusal {
    const why = `There are ${this.#limits.linksMax} links at ${this.address}, which is the bound.`;
    return { reason: 'busy', why };
  }

  #refused(pending: HandshakingConnection, refusal: HandshakeRefusal, there: boolean): void {
    const { address } = pending;
    const { reason, why } = refusal;
    const link = this.#dialler(pending);
    const isNews = link === undefined ? reason !== 'duplicate' : link.isNews(refusal, there);
    if (isNews) this.#observe({ type: 'refused', address, there, reason, why });
    link?.dialFailed(pending, isPermanentRefusal(reason));
  }

  /** Returns the link that dialled this connection, if any. */
  #dialler(pending: HandshakingConnection): PeerLink | undefined {
    return pending.dialled && pending.address !== undefined ? this.#links.get(pending.address) : undefined;
  }
}

function hmacs(key: string, bytes: Uint8Array): Uint8Array[] {
  return (acceptedClusterKeys(key) ?? [key]).map((each) =>
    createHmac('sha256', each).update(bytes).digest(),
  );
}
