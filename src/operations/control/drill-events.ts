import type { Check } from '../topology/index.ts';
import type { ClearFaultsResponse } from './wire.ts';

/**
 * An event of a running drill, one JSON object per line. `holdfast drill --json` prints it, and `up` forwards
 * it to subscribers. `atMs` is in milliseconds since the Unix epoch.
 */
export type DrillEvent = { readonly atMs: number } & (
  | { readonly type: 'begun'; readonly drill: string; readonly system: string }
  /** The last phase is repeated as a heartbeat while it lasts. */
  | { readonly type: 'phase'; readonly phase: DrillPhase }
  /** A fault was injected or removed. The text is one sentence. */
  | { readonly type: 'broken' | 'healed'; readonly text: string }
  /** A sample of client statistics. No samples are sent while the drill runs its final checks. */
  | ({ readonly type: 'figures' } & DrillClientStatsSample)
  | { readonly type: 'verdict'; readonly report: DrillReport }
  /**
   * Sent by `up`, after it has removed the faults it could, when the drill's client left without a verdict.
   */
  | ({ readonly type: 'abandoned' } & ClearFaultsResponse)
);

export type DrillPhase = 'warming-up' | 'breaking' | 'healing' | 'calming-down' | 'checking';

/** Client statistics for one sampling interval of a drill. */
export interface DrillClientStatsSample {
  /** The length of the sampling interval. */
  readonly forMs: number;
  /** Completed operations, including errors. */
  readonly operations: number;
  readonly errors: number;
  /** Maximum latency of the completed operations, or 0 if none completed and the latency is not known yet. */
  readonly slowestMs: number;
}

/** The result of a drill, as stored in its JSON file. Seconds count from its start. */
export interface DrillReport {
  readonly drill: string;
  readonly summary: string;
  readonly system: string;
  /** The start time, in ISO 8601 and UTC. */
  readonly startedAt: string;
  readonly durationS: number;
  /** All guarantees held. */
  readonly ok: boolean;
  readonly operations: number;
  readonly errors: number;
  /** The messages of the first few errors. */
  readonly firstErrors: readonly string[];
  /** The longest wait of one client for a successful operation, including failed attempts. */
  readonly longestStallMs: number;
  readonly checks: readonly Check[];
  readonly steps: readonly DrillStep[];
  readonly figures: readonly (DrillClientStatsSample & { readonly atS: number })[];
}

/** A fault or a recovery caused by the drill, or an operator's action during it. */
export interface DrillStep {
  readonly atS: number;
  readonly type: 'broken' | 'healed' | 'by-hand';
  readonly text: string;
}
