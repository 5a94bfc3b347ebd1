import type { Clock, Timer } from '../../foundation/host/index.ts';
import { unreachable } from '../../foundation/std/index.ts';
import type { FrameChannel, FrameChannelListener } from './channel.ts';
import type { LinkHandshake } from './core/handshake.ts';
import type {
  HandshakeRefusal,
  LinkHandshakeEffect,
  LinkHandshakeEvent,
  PeerIdentity,
} from './core/handshake-events.ts';
import type { LinkLimits } from './limits.ts';
import type { DownReason } from './link.ts';
import { pauseTolerantTimer } from './patient-timer.ts';

/** Receives the result of a handshake. */
export interface HandshakeResultListener {
  /**
   * Decides whether a connection becomes the link, when this side is the one that decides (the arbiter, which
   * has the smaller address). Returns the connection's number, or a refusal.
   */
  judge(peer: PeerIdentity, seen: number): number | HandshakeRefusal;
  /** Transfers the channel to the owner. */
  settled(pending: HandshakingConnection, peer: PeerIdentity, number: number): void;
  refused(pending: HandshakingConnection, refusal: HandshakeRefusal, there: boolean): void;
  /** The connection failed or broke before the handshake began. */
  failed(pending: HandshakingConnection): void;
}

export interface HandshakingConnectionOptions {
  readonly handshake: LinkHandshake;
  readonly owner: HandshakeResultListener;
  /** The dialled address, or undefined for an accepted connection. */
  readonly expected: string | undefined;
  readonly clock: Clock;
  readonly limits: LinkLimits;
}

/**
 * A connection whose handshake is in progress. Invariant: exactly one of `settled`, `refused` and `failed` is
 * called, once, unless `giveUp` is called first.
 */
export class HandshakingConnection implements FrameChannelListener {
  channel: FrameChannel | undefined;
  /** The peer's address, as dialled or as it claims. */
  address: string | undefined;
  readonly #options: HandshakingConnectionOptions;
  #timer: Timer | undefined;
  #isConnected = false;
  #over = false;

  constructor(options: HandshakingConnectionOptions) {
    this.#options = options;
    this.address = options.expected;
  }

  get dialled(): boolean {
    return this.#options.expected !== undefined;
  }

  start(channel: FrameChannel): void {
    const { clock, limits } = this.#options;
    this.channel = channel;
    this.#timer = pauseTolerantTimer(clock, limits, limits.connectMs, () => this.#tooSlow());
    if (!this.dialled) this.opened();
  }

  /** Aborts the handshake without any callback. */
  giveUp(): void {
    if (!this.#end()) return;
    this.channel?.destroy();
  }

  /** Drops the connection at once, without sending anything, because too many handshakes are pending. */
  turnAway(): void {
    this.channel?.destroy();
    if (!this.#end()) return;
    const why = 'Too many connections are in the middle of a handshake.';
    this.#options.owner.refused(this, { reason: 'busy', why }, false);
  }

  refuse(refusal: HandshakeRefusal): void {
    this.#step({ type: 'refuse', refusal });
  }

  opened(): void {
    const { clock, limits } = this.#options;
    this.#isConnected = true;
    this.#timer?.cancel();
    this.#timer = pauseTolerantTimer(clock, limits, limits.handshakeMs, () => this.#tooSlow());
    this.#step({ type: 'start' });
  }

  frame(frame: number, kind: number, id: number, payload: Uint8Array): void {
    this.#step({ type: 'frame', frame, kind, id, payload });
  }

  broke(reason: DownReason): void {
    if (!this.#end()) return;
    const { owner } = this.#options;
    if (reason.kind !== 'garbage') owner.failed(this);
    else owner.refused(this, { reason: 'not-a-link', why: reason.message }, false);
  }

  #tooSlow(): void {
    if (this.#isConnected) this.refuse({ reason: 'timeout', why: 'The handshake was not over in time.' });
    else {
      this.channel?.destroy();
      if (this.#end()) this.#options.owner.failed(this);
    }
  }

  #step(event: LinkHandshakeEvent): void {
    if (this.#over) return;
    for (const effect of this.#options.handshake.step(event)) this.#run(effect);
  }

  #run(effect: LinkHandshakeEffect): void {
    const { owner } = this.#options;
    switch (effect.type) {
      case 'send':
        this.channel?.out.frame(effect.frame, effect.kind, effect.id, effect.payload);
        this.channel?.touch();
        return;
      case 'introduced':
        this.address = effect.address;
        this.channel?.identify(effect.address);
        return;
      case 'candidate': {
        const verdict = owner.judge(effect.peer, effect.seen);
        if (typeof verdict === 'number') this.#step({ type: 'adopt', number: verdict });
        else this.refuse(verdict);
        return;
      }
      case 'settled':
        if (this.#end()) owner.settled(this, effect.peer, effect.number);
        return;
      case 'refused':
        if (!this.#end()) return;
        this.channel?.finish();
        owner.refused(this, effect.refusal, effect.there);
        return;
      default:
        unreachable(effect);
    }
  }

  /** Ends the handshake. Returns false if it had already ended. */
  #end(): boolean {
    if (this.#over) return false;
    this.#over = true;
    this.#timer?.cancel();
    return true;
  }
}
