import type { RecordId } from './data/record.ts';

export type CausalStoreResult =
  | { readonly kind: 'found'; readonly value: string; readonly token: readonly RecordId[] }
  | { readonly kind: 'absent'; readonly token: readonly RecordId[] }
  | {
      readonly kind: 'created' | 'replaced' | 'deleted';
      readonly token: readonly RecordId[];
      /**
       * False if the write is durable here, but was not confirmed in time by the requested number of disks.
       */
      readonly isReplicated: boolean;
    }
  /** Some of the token's dependencies did not arrive in time. */
  | { readonly kind: 'uncovered' }
  /** The write is queued for a stalled disk, and may still take effect. */
  | { readonly kind: 'unsettled' }
  | StoreRefusal;

/** The request had no effect. */
export interface StoreRefusal {
  readonly kind: 'refused';
  /** `full`: there is no room for the write. `busy`: the replica cannot take the request now. */
  readonly why: 'full' | 'busy';
  /** Set if it is the quota that is full, not the disk, or if the replica is busy with its first copy. */
  readonly cause?: 'quota' | 'first-copy';
  /** With the cause `quota`: the unreachable members, if deleted keys are kept for them. */
  readonly heldBy?: readonly string[];
}

export type ViewChangeResult =
  | { readonly kind: 'changed' }
  | { readonly kind: 'unchanged' }
  /** The write is queued for a stalled disk, and may still take effect. */
  | { readonly kind: 'unsettled' }
  /** An `outsider` is removed or still joining, and cannot remove a member. */
  | { readonly kind: 'refused'; readonly why: 'full' | 'busy' | 'too-many'; readonly cause?: 'outsider' };
