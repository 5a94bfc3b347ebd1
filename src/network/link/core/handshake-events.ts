import type { RefusalReason } from '../refusal.ts';

/** The input events of a handshake, in the order in which they occur. */
export type LinkHandshakeEvent =
  /** The connection is established. */
  | { readonly type: 'start' }
  | {
      readonly type: 'frame';
      readonly frame: number;
      readonly kind: number;
      readonly id: number;
      readonly payload: Uint8Array;
    }
  /**
   * The decision on a `candidate` connection: it becomes the link under this number, or is refused as a
   * duplicate.
   */
  | { readonly type: 'adopt'; readonly number: number }
  | { readonly type: 'refuse'; readonly refusal: HandshakeRefusal };

export interface HandshakeRefusal {
  readonly reason: RefusalReason;
  /** A human-readable description of the problem and its remedy. */
  readonly why: string;
}

/** The peer's identity, as far as the handshake established it. */
export interface PeerIdentity {
  readonly address: string;
  readonly session: string;
  readonly hello: Uint8Array;
  /** @internal The service that the peer says it is. */
  readonly service?: string | undefined;
  readonly version: number;
  /** Whether the peer has proved that it knows the cluster key. */
  readonly proved: boolean;
  readonly streamWindowBytes: number;
}

export type LinkHandshakeEffect =
  | {
      readonly type: 'send';
      readonly frame: number;
      readonly kind?: number;
      readonly id?: number;
      readonly payload?: Uint8Array;
    }
  /** The peer has identified itself but is not yet authenticated. */
  | { readonly type: 'introduced'; readonly address: string; readonly session: string }
  /**
   * The peer is authenticated, and this side decides whether the connection becomes the link, so `adopt` or
   * `refuse` must follow. `seen` is the number of the last chosen connection that the peer knows of.
   */
  | { readonly type: 'candidate'; readonly peer: PeerIdentity; readonly seen: number }
  /**
   * The peer is authenticated, and both sides keep this connection if it is the newest. No effect follows.
   */
  | { readonly type: 'settled'; readonly peer: PeerIdentity; readonly number: number }
  /**
   * The connection was refused: by the peer if `there` is true, or else by this side, which notifies the
   * peer. This is the last effect.
   */
  | { readonly type: 'refused'; readonly refusal: HandshakeRefusal; readonly there: boolean };
