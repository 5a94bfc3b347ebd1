import type { DrillEvent, ProcessRow } from '../../control/index.ts';

/**
 * What the console tells its page: rows in tables, first all of them, then those that change. Times are
 * milliseconds since the Unix epoch; figures have three digits that count.
 */
export interface Tables {
  /** By instance. */
  readonly instances: Table<InstanceRow>;
  /** By service; `*` is all of them together. */
  readonly services: Table<ServiceRow>;
  /** By `caller>service`. */
  readonly edges: Table<EdgeRow>;
  /** By time and text. */
  readonly marks: Table<Mark>;
}

export type Table<Row> = Readonly<Record<string, Row>>;
export type TableName = keyof Tables;

export interface Delta {
  readonly atMs: number;
  /** New and changed rows, whole. */
  readonly set: { readonly [Name in TableName]?: Tables[Name] };
  /** Keys of rows that are gone. */
  readonly gone: { readonly [Name in TableName]?: readonly string[] };
}

/** Events of the stream, by their names. */
export interface StreamEvents {
  /** All there is, at the beginning. */
  readonly tables: { readonly atMs: number; readonly tables: Tables };
  readonly delta: Delta;
  /** Those of the present drill, or of the last one; `isAll`: in the place of all that were told before. */
  readonly drill: { readonly isAll: boolean; readonly events: readonly DrillEvent[] };
  /** Whether `up` answers: without it nothing here is true any more. */
  readonly platform: { readonly isThere: boolean };
  /** As many pages as may be are open already: there is nothing else, and the stream ends. */
  readonly full: Readonly<Record<string, never>>;
}

/** The last 15 minutes: what was, and how it went on. */
export interface Past {
  readonly atMs: number;
  readonly tables: Tables;
  readonly deltas: readonly Delta[];
}

/** What was answered in the last period. */
export interface Traffic {
  readonly perS: number;
  readonly errorsPerS: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface InstanceRow extends ProcessRow {
  /** It has not answered for seconds, or not yet. */
  readonly isSilent: boolean;
  /** Null while it has told none. */
  readonly traffic: Traffic | null;
  /** Turned away for want of room. */
  readonly shedPerS: number;
  /** Calls under way from all that call it, and how many they would let be. */
  readonly inFlight: number;
  readonly inFlightMax: number;
  /** What its callers expect of its next answer: the worst of them. */
  readonly latencyMs: number | null;
  /** Callers that do not choose it as they would a healthy one. */
  readonly doubts: readonly Doubt[];
  /** Share of a core, bytes, and how late its event loop is. */
  readonly cpu: number | null;
  readonly memoryBytes: number | null;
  readonly loopDelayMs: number | null;
  /** The metrics of its causal store, replicated log or database: `log.term`, `log.lag 2`. */
  readonly protocol: Readonly<Record<string, number>>;
}

export interface Doubt {
  /** The instance that calls. */
  readonly caller: string;
  readonly use: 'ejected' | 'avoided' | 'full' | 'not-ready';
  readonly breaker: 'closed' | 'open' | 'half-open';
  readonly why: string;
  /** When its breaker lets a call through to see; null when it is closed. */
  readonly probeAtMs: number | null;
}

export interface ServiceRow extends Omit<Traffic, 'perS'> {
  readonly service: string;
  /** Null where neither it nor anybody who calls it tells. */
  readonly perS: number | null;
  readonly shedPerS: number;
}

/** How the instances of one service call another, all together: attempts, retries among them. */
export interface EdgeRow extends Traffic {
  readonly caller: string;
  readonly service: string;
  readonly queued: number;
  /** Retries that the budgets allow now: the least of any caller. Null while no caller answers. */
  readonly retriesLeft: number | null;
  readonly retriesPerS: number;
}

/** Something that was done, or happened: a line in every chart. */
export interface Mark {
  readonly atMs: number;
  readonly kind: 'broken' | 'healed' | 'action' | 'died';
  readonly text: string;
}
