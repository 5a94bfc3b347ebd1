import type { BufferLimits } from '../limits.ts';
import type { JournaledReplicaStateHooks } from './ledger.ts';

export interface ReplicaOptions {
  /** This replica's address, `host:port`. */
  readonly address: string;
  /** The initial member list, including this replica. It is used by a disk that knows no members. */
  readonly list: readonly string[];
  readonly group: number;
  readonly causalWaitMs: number;
  readonly antiEntropyMs: number;
  readonly quotaBytes?: number | undefined;
  /** Seeds the jitter. */
  readonly seed: number;
  /** Returns a new id for a disk or an incarnation: 16 random hexadecimal digits. */
  readonly newId: () => string;
  readonly watch?: JournaledReplicaStateHooks | undefined;
  readonly buffers?: BufferLimits | undefined;
}
