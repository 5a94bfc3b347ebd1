import type { Instance } from '../../calls/index.ts';
import type { Position, WatchFrame } from '../watch-frame.ts';

/**
 * Input events of a registry. `nowMs` is monotonic; `request` and `watcher` are the driver's own numbers.
 * @internal
 */
export type LeasesEvent =
  /** Registers an instance, changes it, or renews its lease. */
  | {
      readonly type: 'put';
      readonly request: number;
      readonly nowMs: number;
      readonly service: string;
      readonly instance: Instance;
      readonly leaseMs: number;
      /**
       * The sequence number of this registration request within one run of the process, so that a reordered
       * older request is ignored.
       */
      readonly sequence?: number | undefined;
    }
  | {
      readonly type: 'remove';
      readonly request: number;
      readonly nowMs: number;
      readonly service: string;
      readonly id: string;
      readonly incarnation: string;
    }
  /**
   * Starts a watch of one service, or of all services, for a client that has seen every change up to `from`.
   */
  | {
      readonly type: 'watch';
      readonly watcher: number;
      readonly nowMs: number;
      readonly service?: string | undefined;
      readonly from?: Position | undefined;
    }
  /** Sent every `limits.tickMs`. */
  | { readonly type: 'tick'; readonly nowMs: number };

/** @internal The outcome of a registration or a lease renewal. */
export type PutDecision =
  | { readonly result: 'listed'; readonly revision: number; readonly leaseMs: number }
  /**
   * This incarnation (one run of the instance's process) was removed, or a later incarnation took its place.
   */
  | { readonly result: 'fenced'; readonly by: Instance | undefined }
  /** The named limit is reached, and nothing has changed. */
  | { readonly result: 'full'; readonly bound: 'instancesMax' | 'instanceBytesMax' | 'listBytesMax' };

/** @internal */
export interface RemoveDecision {
  readonly result: 'done';
  /** False when another incarnation, or none, is listed. */
  readonly removed: boolean;
  readonly revision: number;
}

/**
 * Self-preservation as of the last tick: so many leases expired together that none is dropped for now.
 * @internal
 */
export interface Held {
  readonly silent: number;
  readonly total: number;
  /** The maximum remaining time for which self-preservation keeps the expired leases. */
  readonly remainingMs: number;
}

/** @internal */
export type LeasesEffect =
  | { readonly type: 'put-done'; readonly request: number; readonly outcome: PutDecision }
  | { readonly type: 'remove-done'; readonly request: number; readonly outcome: RemoveDecision }
  /** Sends a frame to one watcher that has just begun. */
  | { readonly type: 'send'; readonly watcher: number; readonly frame: WatchFrame }
  /** Sends a frame to every watcher, or a change to the watchers of its service. */
  | { readonly type: 'broadcast'; readonly frame: WatchFrame }
  | { readonly type: 'report'; readonly report: LeasesReport };

/** @internal */
export type LeasesReport =
  /** Self-preservation has begun: many leases expired together, so the registry keeps them for now. */
  | {
      readonly type: 'expiry-held';
      readonly silent: number;
      readonly total: number;
      readonly holdMs: number;
    }
  /** Self-preservation has ended, and the expired leases are dropped. */
  | { readonly type: 'expiry-released'; readonly silent: number; readonly total: number }
  /** The registry itself was paused, and every lease was extended by the gap. */
  | { readonly type: 'stalled'; readonly gapMs: number };
