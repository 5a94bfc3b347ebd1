/**
 * Events and effects of the leader discovery state machine. `Token` is the caller's identifier for a request.
 */

/** @internal */
export type LeaderEvent<Token> =
  /** The names of the current replicas, in order of preference. */
  | { readonly type: 'replicas'; readonly replicas: readonly string[] }
  /** A request that only the leader can serve. */
  | { readonly type: 'request'; readonly request: Token }
  /** The request got a response, or its caller stopped waiting. */
  | { readonly type: 'settled'; readonly request: Token }
  /** The replica rejected the request. `hint` is the leader according to that replica. */
  | {
      readonly type: 'turned-away';
      readonly request: Token;
      readonly replica: string;
      readonly hint?: string | undefined;
    }
  /** The result of checking a replica. */
  | { readonly type: 'checked'; readonly replica: string; readonly result: CheckResult }
  | { readonly type: 'woken' };

/** @internal `silent` means that no response arrived in time, which proves nothing. */
export type CheckResult = 'leads' | 'follows' | 'gone' | 'silent';

/** @internal */
export type LeaderEffect<Token> =
  /**
   * Sends a request, aborting any attempt at another replica. The request's idempotency key ensures that it
   * executes only once.
   */
  | { readonly type: 'send'; readonly request: Token; readonly replica: string }
  /** Checks whether a replica is the leader. */
  | { readonly type: 'check'; readonly replica: string }
  /** Asks for one `woken` event after this delay. It replaces any earlier `wake`. */
  | { readonly type: 'wake'; readonly afterMs: number }
  | { readonly type: 'report'; readonly report: LeaderDiscoveryReport };

export type LeaderDiscoveryReport =
  | { readonly type: 'found'; readonly replica: string }
  | { readonly type: 'lost'; readonly replica: string };
