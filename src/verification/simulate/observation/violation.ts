// What a check hands to judgement: a trial, the undisturbed trials beside it, and facts about them.

import type { SimulatedCall } from '../run/call.ts';
import type { StoredKey, UnfinishedWork } from '../stores/tables/store.ts';
import type { OpenTransaction } from '../world/world.ts';
import type { Baselines } from './baselines.ts';
import type { ExternalApiEffect, TrialObservation, VisitedFaultPoint } from './observation.ts';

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

export interface IgnoredCell {
  readonly table: string;
  readonly field: string;
  readonly value: string;
  /** A call may set a value only `meanwhile`, if it is refused before the work has begun. */
  readonly setBy: 'the work' | 'the call' | 'the call, meanwhile';
}

/** A fault that interrupts a call. The caller retries the call if it cannot tell the outcome. */
export interface CallInterruptionFault {
  readonly call: SimulatedCall;
  readonly point: VisitedFaultPoint;
  /** `caller` crashes the instance that received the call while it is waiting for another service. */
  readonly fault: 'crash' | 'caller' | 'rollback' | 'lost' | '500';
  /** The outside requests whose results the call had not yet stored. */
  readonly unstoredRequests: readonly string[];
  /** Set if the call writes only expiring keys. They are not compared, so only a lost expiry counts. */
  readonly concernsOnlyExpiry?: boolean;
}

/** What each fault does to a call, in the words of the run's log. */
export const faultTexts = {
  crash: 'crashed',
  caller: 'crashed',
  rollback: 'had its transaction rolled back',
  lost: 'lost the response',
  500: 'was refused with 500',
} as const;

export const isOutsideFault = (fault: CallInterruptionFault['fault']): boolean =>
  fault === 'lost' || fault === '500';

/** A call, or the name of some background work. */
export type Actor = SimulatedCall | string;

/** What the explorer did to the calls of a trial. */
export type Interference = Readonly<
  | { kind: 'none' }
  | { kind: 'hold'; held: Actor; meanwhile: readonly Actor[]; stallMs: number }
  | { kind: 'stall'; call: SimulatedCall }
  // The call ran while the jobs of the previous one were kept in their queue.
  | { kind: 'queue'; call: SimulatedCall }
  // If the trial is a repeat with more time to recover, `beforeWait` is the first one.
  | (CallInterruptionFault & { kind: 'fault'; beforeWait: ComparedTrial | undefined })
>;

export interface ComparedTrial {
  /** The operation, job or timer that the finding is about. */
  readonly subject: string;
  readonly calls: readonly SimulatedCall[];
  readonly interference: Interference;
  readonly found: TrialObservation;
  readonly baselines: Baselines;
  /** Whether one process got both of two overlapping calls. */
  readonly isInOneProcess?: boolean;
}

/** `heldAt` has the tables at which the subject was held. */
type RaceSymptom = { check: 'race'; heldAt: readonly string[] } & (
  | { kind: 'raced-calls'; race: ObservedRace; haveBothWon: boolean }
  // The cells are those that the work wrote as if the call had not run.
  | { kind: 'work-ignored-call'; ignoredCells: readonly IgnoredCell[] }
  | { kind: 'work-adapted-to-call' }
  | { kind: 'overtaken-by-work' }
  | { kind: 'missing-expiry'; key: StoredKey }
);

interface RequestLoss {
  lostRequests: readonly ExternalApiEffect[];
  /** Whether the clock has made the work due, and not a call. */
  isDueLater: boolean;
}

/** `growingTables` are those to which each run of the timer adds rows. */
type CrashSymptom = { check: 'crash' } & (
  | ({ kind: 'partial-effect' } & RequestLoss)
  // Only rows differ that may be noise, or are accepted.
  | { kind: 'partial-bookkeeping' }
  | { kind: 'lost-job' }
  | { kind: 'missing-expiry'; key: StoredKey }
  | { kind: 'lost-message'; hosts: readonly string[] }
  | { kind: 'partial-timer-run'; growingTables: readonly string[] }
  | ({ kind: 'lost-timer-request'; hosts: readonly string[] } & RequestLoss)
);

/** The violation consists in how the requests to `hosts` were handled. */
type OutsideSymptom = { hosts: readonly string[] } & (
  | { kind: 'sent-twice'; check: 'duplicate-effect' | 'repeated-request'; request: string }
  | { kind: 'sent-twice-with-reference'; check: 'repeated-request'; request: string }
  | { kind: 'sent-by-each-instance'; check: 'duplicate-effect' | 'repeated-request' }
  | { kind: 'taken-for-success'; check: 'outside' }
  | { kind: 'taken-for-refusal'; check: 'unknown-outcome' }
);

type OtherSymptom =
  | { kind: 'abandoned-writes'; check: 'outside' }
  | { kind: 'missed-by-batch'; check: 'batch' }
  | { kind: 'changed-by-stall'; check: 'stall' }
  | { kind: 'unfinished-work'; check: 'background'; work: UnfinishedWork }
  | { kind: 'open-transaction'; check: 'open-transaction'; transaction: OpenTransaction }
  | { kind: 'held-lock'; check: 'held-lock' }
  | { kind: 'server-error'; check: 'error'; call: SimulatedCall; status: number }
  | { kind: 'error-in-race'; check: 'error' }
  | { kind: 'responses-in-no-order'; check: 'responses' }
  | { kind: 'instances-disagree'; check: 'instances'; change: SimulatedCall | undefined }
  | { kind: 'shared-cache-entry'; check: 'cache-key'; sharedAcross: 'input' | 'user' }
  | { kind: 'cache-not-invalidated'; check: 'stale' | 'lagging'; change: SimulatedCall }
  | { kind: 'cache-filled-late'; check: 'stale' }
  | { kind: 'second-connection'; check: 'pool'; point: VisitedFaultPoint; hungCount: number }
  | { kind: 'not-idempotent'; check: 'repeat'; call: SimulatedCall; tables: readonly string[] }
  | { kind: 'late-duplicate'; check: 'late-duplicate'; later: SimulatedCall }
  | { kind: 'older-event-wins'; check: 'event-order' }
  | { kind: 'dropped-by-slow-clock'; check: 'clock' }
  | { kind: 'foreign-row'; check: 'ownership'; table: string; action: 'change' | 'delete' };

/** `kind` says what was seen, and `check` begins the id of the finding. */
export type CheckViolation = ComparedTrial &
  Readonly<RaceSymptom | CrashSymptom | OutsideSymptom | OtherSymptom>;

/** A violation that may heal. `waitLonger` repeats its trial with more time to recover. */
interface ProvisionalViolation {
  readonly kind: 'provisional';
  readonly violation: CheckViolation;
  waitLonger(): CheckResult;
}

export type CheckOutcome = CheckViolation | ProvisionalViolation | undefined;

/** A check that has several things to show yields them, so that its later trials run only if needed. */
export type CheckResult = Promise<CheckOutcome> | AsyncIterable<CheckOutcome>;
