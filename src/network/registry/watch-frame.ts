import type { Instance } from '../calls/index.ts';
import type { Registered } from './instance.ts';

/** @internal A watcher's position: a registry's epoch, and the last change seen in it. */
export interface Position {
  readonly epoch: string;
  readonly revision: number;
}

/** @internal Each change has a revision of its own, one higher than the last. */
export type Change =
  | {
      readonly kind: 'put';
      readonly revision: number;
      readonly service: string;
      readonly instance: Instance;
    }
  | {
      readonly kind: 'remove';
      readonly revision: number;
      readonly service: string;
      readonly id: string;
      readonly incarnation: string;
      /** `withdrawn`: the instance or an operator deregistered it. `expired`: its lease was not renewed. */
      readonly why: 'withdrawn' | 'expired';
    };

/** @internal A frame of a watch stream. After a frame, the watcher is at the frame's position. */
export type WatchFrame =
  /** The whole list. `warming` means that the registry started recently, so instances may be missing. */
  | {
      readonly type: 'snapshot';
      readonly position: Position;
      readonly warming: boolean;
      readonly instances: readonly Registered[];
    }
  | { readonly type: 'change'; readonly position: Position; readonly change: Change }
  /** The registry has finished its warm-up, so its list is complete. */
  | { readonly type: 'settled'; readonly position: Position }
  /** A keep-alive: there are no changes up to this position. */
  | { readonly type: 'alive'; readonly position: Position };
