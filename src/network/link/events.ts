import type { DownReason } from './link.ts';
import type { RefusalReason } from './refusal.ts';

/** What links report to their observer. `address` is the peer's, where it is known. */
export type LinkEvent =
  /**
   * `number` identifies the connection and is the same on both sides. `proved` means that the peer has proved
   * that it knows the cluster key.
   */
  | {
      readonly type: 'up';
      readonly address: string;
      readonly session: string;
      readonly version: number;
      readonly proved: boolean;
      readonly number: number;
    }
  /** The link that has just come up is unauthenticated, because neither side has a cluster key. */
  | { readonly type: 'unproved'; readonly address: string }
  | { readonly type: 'down'; readonly address: string; readonly reason: DownReason }
  /**
   * A connection was refused, by the peer if `there` is true. For repeated dials it is reported only when the
   * reason changes.
   */
  | {
      readonly type: 'refused';
      readonly address: string | undefined;
      readonly there: boolean;
      readonly reason: RefusalReason;
      readonly why: string;
    }
  | { readonly type: 'silent'; readonly address: string }
  | { readonly type: 'heard'; readonly address: string; readonly silentMs: number }
  /** This process was paused for this long, and sent nothing to its peers. */
  | { readonly type: 'paused'; readonly pausedMs: number };
