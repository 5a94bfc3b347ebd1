// What a check hands to judgement: a trial, the undisturbed trials beside it, and facts about them.

import type { SimulatedCall } from '../calls/call.ts';
import type { ExplorationCheckName } from '../report/finding.ts';
import type { ExternalApiEffect, TrialObservation, VisitedFaultPoint } from './observation.ts';

/**
 * What happened to the calls. An `attempt` was interrupted or refused, a `delivery` was repeated, and in an
 * `overlap` all calls ran to their end, so that a counter has no excuse for being wrong.
 */
export type Disturbance = 'attempt' | 'delivery' | 'overlap';

export interface ConcurrentCallPair {
  readonly held: SimulatedCall;
  readonly other: SimulatedCall;
  readonly point: VisitedFaultPoint;
  /** The instance that gets the concurrent call. The paused call runs on instance 0. */
  readonly instance: number;
  /** Whether a paused call that blocks the concurrent call is also stalled for longer than a lease lasts. */
  readonly mayStall: boolean;
  /** How often the race is tried, when it depends on chance whether the calls conflict. */
  readonly attempts: number;
  /** Whether the held call relies on something that expires while it is held, such as a reservation. */
  readonly outlastsDeadline?: boolean;
}

export interface SerialResults {
  readonly heldAlone: TrialObservation;
  readonly otherAlone: TrialObservation;
  readonly heldFirst: TrialObservation;
  readonly otherFirst: TrialObservation;
}

export interface ObservedRace extends ConcurrentCallPair {
  readonly serial: SerialResults;
  readonly stallMs: number;
  /** If one of the calls gave way, the result of the other one alone. */
  readonly winner: TrialObservation | undefined;
}

/** The acceptable results: those of runs without faults, each with a label for the report. */
export type AllowedTrialResults = readonly (readonly [label: string, observation: TrialObservation])[];

export interface IgnoredCell {
  readonly table: string;
  readonly field: string;
  readonly value: string;
  /** A call may set a value only `meanwhile`, if it is refused before the work has begun. */
  readonly setBy: 'the work' | 'the call' | 'the call, meanwhile';
}

export interface CheckViolation {
  readonly check: ExplorationCheckName;
  /** The operation, job or timer that the finding is about. */
  readonly subject: string;
  /** The tables at which the subject of a race was held. */
  readonly heldAt?: readonly string[] | undefined;
  /** Set if the violation consists in differing rows, which may turn out to be noise. */
  readonly disturbance?: Disturbance | undefined;
  /** The differences in outside requests that are the subject of another violation. */
  readonly separateRequests?: readonly ('extra' | 'missing')[] | undefined;
  /** Set if the violation consists in how requests to these hosts were handled. */
  readonly hosts?: readonly string[] | undefined;
  readonly title: string;
  readonly calls: readonly SimulatedCall[];
  readonly found: TrialObservation;
  readonly allowed: AllowedTrialResults;
  readonly race?: ObservedRace | undefined;
  /** For background work that was held: the cells that it wrote as if the other call had not run. */
  readonly ignoredCells?: readonly IgnoredCell[] | undefined;
  /** For a timer that crashed: the tables to which each of its runs adds rows. */
  readonly growingTables?: readonly string[] | undefined;
  /** Set if the violation consists in these requests, which were never sent. */
  readonly lostRequests?: readonly ExternalApiEffect[] | undefined;
  /** Whether the clock has made the work due, and not a call. */
  readonly isDueLater?: boolean | undefined;
  /** For a fault: the outside requests whose results the call had not yet stored. */
  readonly unstoredRequests?: readonly string[] | undefined;
  /** For a burst of calls: whether some of them hung. */
  readonly hasHung?: boolean | undefined;
  /** Repeats the trial, and gives the system more time to recover. */
  readonly waitLonger?: (() => CheckResult) | undefined;
  /** For such a repeat: the violation before any wait. */
  readonly beforeWait?: CheckViolation | undefined;
}

/** A check that has several things to show yields them, so that its later trials run only if needed. */
export type CheckResult = Promise<CheckViolation | undefined> | AsyncIterable<CheckViolation | undefined>;
