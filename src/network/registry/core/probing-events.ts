/**
 * Input events for the probing of instances that hold no lease of their own. `nowMs` is monotonic; `id` names
 * an instance; `probe` numbers the requests sent to all of them.
 * @internal
 */
export type ProbingEvent =
  /** Starts probing the instance at once. If it is already being probed, its state is reset. */
  | {
      readonly type: 'enrolled';
      readonly id: string;
      readonly nowMs: number;
      /** Whether the instance is listed at once, or only after a probe has succeeded. */
      readonly listed: boolean;
    }
  /** Stops probing the instance. */
  | { readonly type: 'removed'; readonly id: string; readonly nowMs: number }
  | {
      readonly type: 'probed';
      readonly id: string;
      readonly probe: number;
      readonly nowMs: number;
      readonly outcome: ProbeOutcome;
    }
  /** The time requested by the last `wake` effect has been reached. */
  | { readonly type: 'woken'; readonly nowMs: number };

/** @internal */
export type ProbeOutcome = { readonly ok: true } | { readonly ok: false; readonly why: string };

/** @internal */
export type ProbingEffect =
  /** Sends a health probe. The driver reports the result with a `probed` event. */
  | { readonly type: 'probe'; readonly id: string; readonly probe: number }
  /** Cancels a probe whose response is no longer needed. */
  | { readonly type: 'cancel'; readonly id: string; readonly probe: number }
  /** The instance is healthy: list it, or renew its lease. */
  | { readonly type: 'put'; readonly id: string }
  /**
   * The instance is failing, but removal is suspended because most instances fail together: renew its lease
   * if it is listed.
   */
  | { readonly type: 'keep'; readonly id: string }
  /** The instance has failed too many consecutive probes: remove it from the list. */
  | { readonly type: 'unlist'; readonly id: string; readonly failures: number; readonly why: string }
  /** The instance has failed for so long that it is no longer probed. This is the last effect about it. */
  | { readonly type: 'forget'; readonly id: string; readonly failingMs: number; readonly why: string }
  | { readonly type: 'report'; readonly report: ProbingReport }
  /** Schedules `woken` at this time, replacing any earlier timer. Undefined cancels it. */
  | { readonly type: 'wake'; readonly atMs: number | undefined };

/**
 * @internal Self-preservation for probed instances: so many fail together that none is removed from the list
 * for now.
 */
export interface ProbesHeld {
  readonly failing: number;
  readonly total: number;
  /** The maximum time for which self-preservation still keeps the failing instances listed. */
  readonly remainingMs: number;
}

/** @internal */
export type ProbingReport =
  /** Self-preservation has begun: many listed instances fail together, so they stay listed for now. */
  | {
      readonly type: 'probes-held';
      readonly failing: number;
      readonly total: number;
      readonly holdMs: number;
    }
  /** Self-preservation has ended, and the instances that still fail are unlisted. */
  | { readonly type: 'probes-released'; readonly failing: number; readonly total: number };
