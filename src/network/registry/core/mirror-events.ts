import type { Registered } from '../instance.ts';
import type { Change, Position, WatchFrame } from '../watch-frame.ts';

/** The shared store's status. `askedMs` is the time of the query, on this registry's clock. */
export interface RegistryStoreStatus {
  readonly askedMs: number;
  readonly position: Position;
  readonly warming: boolean;
}

/** A change as stored in the shared store's history. */
export interface StoredRegistryChange {
  readonly epoch: string;
  readonly change: Change;
}

/**
 * The input events of a mirror, which is one registry's copy of the shared instance list. `nowMs` is
 * monotonic; `watcher` and `request` are the driver's own numbers.
 */
export type RegistryMirrorEvent =
  /** The response to the status query that is sent every `limits.tickMs`. */
  | { readonly type: 'word'; readonly nowMs: number; readonly word: RegistryStoreStatus }
  /** The whole instance list at a position, and the retained changes that led to it, oldest first. */
  | {
      readonly type: 'loaded';
      readonly nowMs: number;
      readonly word: RegistryStoreStatus;
      readonly instances: readonly Registered[];
      readonly changes: readonly Change[];
    }
  /** The changes after the mirror's own position, in order. */
  | { readonly type: 'changes'; readonly nowMs: number; readonly changes: readonly StoredRegistryChange[] }
  /** The store did not respond, or its response was invalid. */
  | { readonly type: 'failed'; readonly nowMs: number; readonly why: string }
  | {
      readonly type: 'watch';
      readonly watcher: number;
      readonly nowMs: number;
      readonly service?: string | undefined;
      readonly from?: Position | undefined;
    }
  | { readonly type: 'unwatch'; readonly watcher: number }
  /**
   * Requests a notification when the local copy of the instance list has caught up with this status of the
   * shared store.
   */
  | { readonly type: 'await'; readonly request: number; readonly word: RegistryStoreStatus }
  | { readonly type: 'give-up'; readonly request: number };

export type RegistryMirrorEffect =
  /** Requests the whole list. The driver responds with `loaded` or `failed`. */
  | { readonly type: 'load' }
  | { readonly type: 'send'; readonly watcher: number; readonly frame: WatchFrame }
  /**
   * Sends a frame to every watcher whose stream has started. A change goes only to the watchers of its
   * service.
   */
  | { readonly type: 'broadcast'; readonly frame: WatchFrame }
  /** Ends the watcher's stream. */
  | { readonly type: 'end'; readonly watcher: number; readonly why: string }
  | { readonly type: 'reached'; readonly request: number };
