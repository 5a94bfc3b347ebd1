import type { HoldfastError } from '../../foundation/std/index.ts';
import type { CallContext } from './context.ts';
import type { ChosenBy, PassedOver } from './core/attempt.ts';
import type { UpstreamReport, Verdict } from './core/events.ts';

/**
 * How an attempt ended. `error`: no complete response; `timed-out`: aborted as too slow; `abandoned`: the
 * caller cancelled, or another attempt responded first.
 */
export type AttemptResult = Verdict | 'error' | 'timed-out' | 'abandoned';

/**
 * Which events an observer gets. The default is `all`; `instances` omits the events for finished attempts and
 * calls.
 */
export type Detail = 'instances' | 'all';

export interface AttemptEnded {
  readonly type: 'attempt-ended';
  readonly service: string;
  readonly instance: string;
  /** The instance's host, such as `127.0.0.1`. */
  readonly host: string;
  readonly port: number;
  /** The HTTP method, or `package.Service/Method` for gRPC. */
  readonly operation: string;
  /** The HTTP path, with or without the query; empty for gRPC. */
  readonly path: string;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** Why this instance was chosen. */
  readonly by: ChosenBy;
  /** Why other instances were skipped; undefined if none was. */
  readonly passedOver: readonly PassedOver[] | undefined;
  /** Monotonic, on this host's clock. */
  readonly endedAtMs: number;
  readonly latencyMs: number;
  /** Like the latency, but for a streamed response only until its first byte. */
  readonly waitedMs: number;
  readonly result: AttemptResult;
  /** The HTTP or gRPC status; undefined if none arrived. */
  readonly status: number | undefined;
  readonly error?: HoldfastError | undefined;
  /** The parent span id that was sent to the instance; empty if none was. */
  readonly spanId: string;
}

export interface CallEnded {
  readonly type: 'call-ended';
  readonly service: string;
  readonly operation: string;
  /** The HTTP path, with or without the query; empty for gRPC. */
  readonly path: string;
  readonly attempts: number;
  /** The outcome of each attempt, in the order in which they ended. */
  readonly ended: readonly AttemptEnded[];
  /** Monotonic, on this host's clock. */
  readonly endedAtMs: number;
  readonly latencyMs: number;
  readonly error?: HoldfastError | undefined;
  /** The request context of the call. */
  readonly context: CallContext | undefined;
}

/** What calls report to their observer. */
export type CallsEvent =
  | AttemptEnded
  | CallEnded
  /** An instance was ejected, probed or restored. */
  | (UpstreamReport & { readonly service: string });
