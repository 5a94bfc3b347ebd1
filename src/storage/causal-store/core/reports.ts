/** @internal An event that the replica reports to its observer. */
export type Report =
  | { readonly type: 'started'; readonly origin: string; readonly node: string; readonly start: number }
  | { readonly type: 'peer-judged'; readonly peer: string; readonly judgement: string }
  /** A blank replica has begun or ceased to wait for its first copy. */
  | { readonly type: 'readiness'; readonly isReady: boolean }
  | { readonly type: 'cut'; readonly peer: string }
  | { readonly type: 'exchange'; readonly peer: string; readonly isFirstAfterCut: boolean }
  | { readonly type: 'rejoining'; readonly through: string; readonly because: string }
  /** The maximum number of members is reached. */
  | { readonly type: 'join-refused'; readonly peer: string; readonly membersMax: number }
  /** The disk has started at a new address, and its configuration names none of these former members. */
  | { readonly type: 'members-left'; readonly addresses: readonly string[] }
  | { readonly type: 'fenced'; readonly by: string }
  /** This replica reaches peers, but none has admitted it. */
  | { readonly type: 'stalled'; readonly problem: string }
  | { readonly type: 'snapshot-taken'; readonly from: string; readonly keys: number }
  | { readonly type: 'quarantined'; readonly writes: number }
  | { readonly type: 'collected'; readonly tombstones: number }
  /** Tombstones cannot be garbage-collected while a member is unreachable. */
  | { readonly type: 'collection-held'; readonly by: string; readonly tombstones: number }
  /** A write was refused for the quota. Repeated at most once in `warnEveryMs`. */
  | { readonly type: 'quota-reached'; readonly quotaBytes: number }
  | { readonly type: 'stamp-refused'; readonly peer: string; readonly stamp: number }
  | { readonly type: 'peer-garbage'; readonly peer: string; readonly what: string };
