import type { Host } from '../../foundation/host/index.ts';
import type { Observe } from '../../foundation/std/index.ts';
import type { Instance } from '../calls/index.ts';
import type { Held, LeasesReport, PutDecision, RemoveDecision } from './core/leases-events.ts';
import type { Registered } from './instance.ts';
import type { Change, Position, WatchFrame } from './watch-frame.ts';

/**
 * The storage interface behind a registry's routes, which holds its leases. Each `done` is called once,
 * within a bounded time. @internal
 */
export interface RegistryStore {
  put(request: PutRequest, done: (outcome: PutOutcome) => void): void;
  remove(request: RemoveRequest, done: (outcome: RemoveOutcome) => void): void;
  /**
   * Lists the instances of one service or of all. The result reflects every operation completed before the
   * call.
   */
  list(service: string | undefined, done: (outcome: ListOutcome) => void): void;
  /**
   * Sends the frames of one service, or of all, to `send`. It starts with the changes after `from` and then
   * `alive` or `settled`, or with a snapshot if those changes are no longer known or would be longer. Every
   * later change follows once; a store that has missed some sends another snapshot instead. If the store
   * cannot start or continue the watch, it calls `end` and sends nothing more. Returns a function that ends
   * the watch.
   */
  watch(request: WatchRequest, send: (frame: WatchFrame) => void, end: (why: string) => void): () => void;
  close(): void;
}

/** @internal Options common to all stores. */
export interface StoreOptions {
  readonly host: Host;
  readonly observe?: Observe<StoreEvent> | undefined;
  /** How long after the store began the list counts as incomplete; `limits.warmingMs` by default. */
  readonly warmingMs?: number | undefined;
  /** Changes kept for watchers that resume; `limits.historyMax` by default. */
  readonly historyMax?: number | undefined;
}

/** @internal */
export interface PutRequest {
  readonly service: string;
  readonly instance: Instance;
  readonly leaseMs: number;
  readonly sequence?: number | undefined;
}

/** @internal */
export interface RemoveRequest {
  readonly service: string;
  readonly id: string;
  readonly incarnation: string;
}

/** @internal */
export interface WatchRequest {
  readonly service?: string | undefined;
  readonly from?: Position | undefined;
}

/**
 * The store cannot be used for now; `why` is a readable explanation. A put or a removal may still have been
 * applied.
 * @internal
 */
export interface Unavailable {
  readonly result: 'unavailable';
  readonly why: string;
}

/** @internal */
export type PutOutcome = PutDecision | Unavailable;
/** @internal */
export type RemoveOutcome = RemoveDecision | Unavailable;
/** @internal */
export type ListOutcome = Listing | Unavailable;

/** @internal */
export interface Listing {
  readonly result: 'listing';
  readonly position: Position;
  readonly warming: boolean;
  readonly instances: readonly Registered[];
  /** Set during self-preservation, when most leases have expired together. */
  readonly held?: Held | undefined;
}

/** @internal What a store reports to its observer. */
export type StoreEvent =
  | { readonly type: 'changed'; readonly change: Change }
  | LeasesReport
  /** A shared store has lost, or may have lost, its data, so a new epoch begins. */
  | { readonly type: 'began'; readonly epoch: string }
  | { readonly type: 'store-reached' }
  | { readonly type: 'store-lost'; readonly why: string };
