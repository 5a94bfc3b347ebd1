import type { BufferLimits } from '../limits.ts';
import type { LedgerHooks } from './durable/ledger.ts';

export interface ReplicaOptions {
  /** This replica's address, `host:port`. */
  readonly address: string;
  /** The configured members, including this replica. They count only on a disk that knows no members. */
  readonly initialMembers: readonly string[];
  readonly group: number;
  readonly causalWaitMs: number;
  readonly antiEntropyMs: number;
  readonly quotaBytes?: number | undefined;
  /** Seeds the jitter. */
  readonly seed: number;
  /** Returns a new id for a disk or an incarnation: 16 random hexadecimal digits. */
  readonly newId: () => string;
  readonly watch?: ReplicaHooks | undefined;
  readonly buffers?: BufferLimits | undefined;
}

/** Hooks for tests and simulations. */
export interface ReplicaHooks extends LedgerHooks {
  /** Called after each event, when the replica's invariants hold. */
  stepped?(replica: { assertInvariants(): void }): void;
}
