import type { Clock, Timer } from '../../foundation/host/index.ts';
import { type Observe, unreachable } from '../../foundation/std/index.ts';
import type { FrameChannel } from './channel.ts';
import type { ChosenConnectionId } from './core/contest.ts';
import { Dialler, type DiallerEffect, type DiallerEvent } from './core/dialler.ts';
import type { HandshakeRefusal, PeerIdentity } from './core/handshake-events.ts';
import type { LinkEvent } from './events.ts';
import type { HeartbeatTimer } from './heartbeat-timer.ts';
import type { LinkLimits } from './limits.ts';
import type {
  DownReason,
  Link,
  LinkListener,
  LinkStream,
  Peer,
  RequestOutcome,
  StreamHandlers,
} from './link.ts';
import type { LinkMessageRecorder } from './message-recorder.ts';
import type { HandshakingConnection } from './pending-connection.ts';
import { LinkSession } from './session.ts';
import { linkFrameTypes } from './wire.ts';

export interface PeerLinkOptions {
  readonly address: string;
  readonly clock: Clock;
  readonly random: () => number;
  readonly limits: LinkLimits;
  readonly listener: LinkListener;
  readonly observe: Observe<LinkEvent>;
  readonly heartbeatTimer: HeartbeatTimer;
  readonly recorder?: LinkMessageRecorder | undefined;
  readonly dial: () => HandshakingConnection;
  /** Called when the link is down and will not be reconnected. */
  readonly onForgotten: (link: PeerLink) => void;
}

const replaced: DownReason = { kind: 'replaced', message: 'A newer connection took its place.' };

/**
 * The state for one peer: the session while the link is up, and the dialler that reconnects until the link is
 * closed. Invariants: there is at most one session at a time; `up` and `down` alternate.
 */
export class PeerLink implements Link {
  readonly address: string;
  /** The peer's last choice of connection, if the peer is the side that chooses (see core/contest.ts). */
  seen: ChosenConnectionId | undefined;
  readonly #options: PeerLinkOptions;
  readonly #dialler: Dialler;
  #session: LinkSession | undefined;
  #peer: Peer | undefined;
  #upMs = 0;
  #dial: HandshakingConnection | undefined;
  #wait: Timer | undefined;
  #closed = false;
  #lastRefusal = '';

  constructor(options: PeerLinkOptions) {
    this.address = options.address;
    this.#options = options;
    this.#dialler = new Dialler(options.limits);
  }

  get peer(): Peer | undefined {
    return this.#closed ? undefined : this.#peer;
  }

  get handlers(): FrameChannel | undefined {
    return this.#open?.channel;
  }

  get silent(): boolean {
    return this.#open?.liveness.silent ?? false;
  }

  get queuedBytes(): number {
    return this.#open?.channel.out.bytes ?? 0;
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** The current choice of connection, if this side is the one that chooses. */
  get present(): ChosenConnectionId | undefined {
    return this.#peer;
  }

  want(): void {
    this.#step({ type: 'want', wanted: true });
  }

  send(kind: number, payload: Uint8Array, traceparent?: string): boolean {
    return this.#open?.send(kind, payload, traceparent) ?? false;
  }

  request(
    kind: number,
    payload: Uint8Array,
    timeoutMs: number,
    done: (outcome: RequestOutcome) => void,
  ): number | undefined {
    const session = this.#open;
    const id = session?.request(kind, payload, timeoutMs, done);
    if (id !== undefined) return id;

    const outcome: RequestOutcome =
      session === undefined ? { kind: 'down', mayHaveBeenDelivered: false } : { kind: 'busy' };
    this.#options.clock.setTimer(0, () => done(outcome));
    return undefined;
  }

  cancel(requestId: number): void {
    this.#open?.cancel(requestId);
  }

  openStream(kind: number, payload: Uint8Array, handlers: StreamHandlers): LinkStream | undefined {
    return this.#open?.openStream(kind, payload, handlers);
  }

  flush(): void {
    this.#open?.channel.flush();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#step({ type: 'want', wanted: false });
    this.#session?.close();
    // Callbacks are deferred, so that the code that is calling `close` is not re-entered.
    this.#options.clock.setTimer(0, () => {
      this.#end({ kind: 'closed', message: 'The link was closed here.' });
      this.#options.onForgotten(this);
    });
  }

  /** Makes an authenticated connection the link. */
  stand(channel: FrameChannel, peer: PeerIdentity, number: number): void {
    const { clock, limits, listener, observe, heartbeatTimer, recorder } = this.#options;
    this.#session?.drop(replaced);
    this.#end(replaced);
    if (this.#closed) {
      // The link's owner has just closed it, perhaps in the callback that reported the replacement of its
      // connection.
      channel.out.frame(linkFrameTypes.close);
      channel.finish();
      return;
    }
    if (this.#dial?.channel === channel) this.#dial = undefined;
    this.#step({ type: 'up' });
    const session = new LinkSession({
      link: this,
      listener,
      channel,
      clock,
      limits,
      peer,
      observe,
      recorder,
      onBroken: (reason) => this.#onSessionEnded(reason),
    });
    channel.admit(session);
    const { streamWindowBytes: _, ...introduction } = peer;
    this.#session = session;
    this.#peer = { ...introduction, number };
    this.#upMs = clock.nowMs();
    this.#lastRefusal = '';
    heartbeatTimer.add(session);
    this.#reportUp(this.#peer);
  }

  /** Handles the failure of the dial in flight. */
  dialFailed(pending: HandshakingConnection, lasting: boolean): void {
    if (this.#dial !== pending) return;
    this.#dial = undefined;
    this.#step({ type: 'failed', lasting, random: this.#options.random() });
  }

  /** Whether a refusal differs from the last one. */
  isNews(refusal: HandshakeRefusal, there: boolean): boolean {
    const refused = `${there} ${refusal.reason}`;
    if (refusal.reason === 'duplicate' || this.#lastRefusal === refused) return false;
    this.#lastRefusal = refused;
    return true;
  }

  get #open(): LinkSession | undefined {
    return this.#closed ? undefined : this.#session;
  }

  /** Handles a session that has broken or that the peer has closed. */
  #onSessionEnded(reason: DownReason): void {
    const { clock, random, onForgotten } = this.#options;
    const stoodMs = clock.nowMs() - this.#upMs;
    this.#step({ type: 'down', stoodMs, closed: reason.kind === 'closed', random: random() });
    this.#end(reason);
    if (!this.#dialler.wanted && this.#session === undefined) onForgotten(this);
  }

  /** Ends the session. The link appears down before the callbacks of its requests and streams run. */
  #end(reason: DownReason): void {
    const session = this.#session;
    if (session === undefined) return;
    this.#session = undefined;
    this.#peer = undefined;
    this.#options.heartbeatTimer.remove(session);
    session.settle(reason);
    this.#options.recorder?.wentDown(this);
    this.#options.observe({ type: 'down', address: this.address, reason });
    this.#options.listener.down(this, reason);
  }

  #step(event: DiallerEvent): void {
    for (const effect of this.#dialler.step(event)) this.#run(effect);
  }

  #run(effect: DiallerEffect): void {
    switch (effect.type) {
      case 'dial':
        this.#dial = this.#options.dial();
        return;
      case 'abandon':
        this.#dial?.giveUp();
        this.#dial = undefined;
        return;
      case 'wait':
        this.#wait?.cancel();
        if (effect.delayMs === undefined) return;
        this.#wait = this.#options.clock.setTimer(effect.delayMs, () => this.#step({ type: 'woken' }));
        return;
      default:
        unreachable(effect);
    }
  }

  #reportUp(peer: Peer): void {
    const { listener, observe } = this.#options;
    const { address, session, version, proved, number } = peer;
    observe({ type: 'up', address, session, version, proved, number });
    if (!proved) observe({ type: 'unproved', address });
    listener.up(this, peer);
  }
}
