import type { OutcomeCounts } from '../primitives/outcomes.ts';
import type { RunLogEvent } from '../primitives/run-log.ts';
import type { FindingIdentity } from './identity.ts';
import type { HarmKind } from './ranking.ts';

/** The usual remedy for each check that fails a simulation. */
const failures = {
  race: 'Read and write in one transaction.',
  crash:
    'Make the writes in one transaction before responding, and enqueue or publish in it what must follow. ' +
    'A worker must take over the claims of a crashed one. ' +
    "If a table may lose rows, list it in the scenario's ignore.",
  batch:
    'Mark each row when the batch takes it up, in place of a cursor over ids or times, which do not commit ' +
    'in order. A cleanup must spare the rows of calls that are still running.',
  stall:
    'Other work has overtaken the call. Enqueue or publish in the transaction that writes what it needs. ' +
    'A poller must claim a row before it works on it.',
  instances: 'An instance keeps state in memory. Keep it in a table or the shared cache, or let it expire.',
  stale:
    'Invalidate the entry after every write that changes it, and fill the cache only if nothing was ' +
    'invalidated since the read began. Or let its entries expire within a minute.',
  'cache-key': 'Put the user or the tenant, and each input that the result depends on, into the key.',
  outside:
    'Check the status of the response, and undo the earlier writes when the outside API fails, for example ' +
    'with a compensation.',
  'duplicate-effect':
    'Send the same Idempotency-Key with every attempt, and send it outside any transaction.',
  'unknown-outcome':
    'Treat a lost response as unknown: send it again with the same key, or ask for its state.',
  repeat:
    'Give it an idempotencyKey, or declare `idempotent: false`. A webhook must record the id of each event ' +
    'in the transaction that applies it.',
  'event-order': 'Store the time or the sequence number of the last event, and ignore an older one.',
  clock: 'Order writes by a version or a counter in the database, not by the clocks of instances.',
  pool: "Send the statement on the transaction's own connection, or before the transaction begins.",
  'open-transaction':
    'End the transaction with COMMIT or ROLLBACK on every path, also before an early return. Otherwise ' +
    'the next request that gets this connection writes into it, and loses its writes.',
  'held-lock':
    'Use pg_advisory_xact_lock, which ends with its transaction. Or unlock in a `finally` block, on the ' +
    'connection that took the lock, and keep that connection out of the pool until then.',
  error: 'Handle this case, and refuse it with a declared failure or a status below 500.',
  background: 'Make the work succeed for this input, also when it runs a second time.',
  exception: 'Await the promise or catch the error, so that it cannot end the process.',
  invariant: 'Make each step safe to interrupt and to repeat.',
  unreached: "Supply what the calls need in the scenario's setup, or set allowOnlyErrors.",
} as const;

/** The usual remedy for each check that only warns, because correct applications can trigger it too. */
const warnings = {
  responses: 'If callers rely on the response, compute it in the transaction that writes.',
  'repeated-request': 'If a repeat does harm, send an Idempotency-Key that is the same for every attempt.',
  'late-duplicate': 'Give it an idempotencyKey, or compare a version before writing.',
  ownership: "Unless that is intended, add the caller to the statement's condition.",
  lagging: 'Unless the cache is meant to lag, invalidate its entry after the write.',
  residue: 'The application has cleaned up. Check that what remains is intended.',
} as const;

export const fixAdviceByCheckName = { ...failures, ...warnings };
export type ExplorationCheckName = keyof typeof fixAdviceByCheckName;

export const isWarningLevelCheck = (check: ExplorationCheckName): boolean => check in warnings;

/** Builds a finding's id, using only characters that need no quoting in a shell. */
export const findingId = (check: ExplorationCheckName, subject: string): string =>
  `${check}:${subject.replace(/[^\w./]+/g, '-').replace(/^-|[-.]+$/g, '')}`;

/** One line of a result in a report: a changed row, a request to an external API, or a response. */
export interface ReportDiffLine {
  readonly text: string;
  /** Whether this line is missing from the result that it is compared with. */
  readonly differs: boolean;
}

/** How bad a finding's harm is. 1 is the worst. */
export type FindingRank = 1 | 2 | 3;

/** A difference from the undisturbed runs that does not fail the run. */
export interface ExcusedDifference {
  /** The operation, job or timer that was disturbed. */
  readonly subject: string;
  /** The table, column or host. */
  readonly place: string;
  /** One of the rows that differed there. */
  readonly row: string;
  readonly evidence: string;
}

export const excuseKeyOf = ({ subject, place, evidence }: ExcusedDifference): string =>
  `${subject} ${place} ${evidence}`;

/** The lines of the application that use the table in which a harm shows. */
export interface TableCode {
  readonly table: string;
  /** The read that the write relies on, unless the title names it. */
  readonly read: { readonly table: string; readonly site: string } | undefined;
  readonly writes: readonly string[];
  /** The code that makes those writes, whichever operation has called it. */
  readonly writers: readonly string[];
}

/** What the held work of a race had relied on. It decides the remedy. */
export type RacePattern = 'redis-read' | 'unlocked-read' | 'check-before-insert' | 'unconditional-write';

/** What is known of every finding. */
interface FindingAccount extends FindingIdentity {
  /** What led to it. */
  readonly title: string;
  /** The shortest known sequence of calls that leads to the state. */
  readonly history: readonly string[];
  /** The names of those calls. */
  readonly earlierOperations?: readonly string[] | undefined;
  /** The calls that show the problem in that state. */
  readonly calls: readonly string[];
  readonly found: readonly ReportDiffLine[];
  readonly allowed: readonly { readonly label: string; readonly lines: readonly ReportDiffLine[] }[];
}

/** What the judgement of a trial adds. */
interface FindingJudgement {
  /** What is wrong with the result, such as "`cards.cents` is -1000; in any serial order it is 2000". */
  readonly harm: string | undefined;
  readonly harmKind: HarmKind;
  /** The operations, jobs and timers that took part, and the tables and hosts that differ. */
  readonly operations: readonly string[];
  readonly tables: readonly string[];
  /** What differs besides `harm`, with a line for each table. */
  readonly furtherDifferences: readonly string[];
  readonly code: TableCode | undefined;
  /** Whether two rows were inserted into a table that gets fewer in every undisturbed run. */
  readonly hasSecondInsert: boolean;
  readonly racePattern: RacePattern | undefined;
  /** Set for a race that has shown only when one process got both calls. */
  readonly needsOneProcess: true | undefined;
  readonly rank: FindingRank;
  /** Whether it takes more than overlapping calls, such as a crash or a long stall. */
  readonly needsFault: boolean;
  /** Why this is only a warning, although its check usually fails a simulation. */
  readonly doubt: string | undefined;
  /** If all its differences are noise, the evidence for each table. */
  readonly noise: readonly string[] | undefined;
  /** Whether a call was held or interrupted. */
  readonly isDisturbed: boolean;
  /** The outcome of each call, which is empty for a timer. */
  readonly responses: readonly string[];
  /** The number of each call in the diagram. A timer has none, which is 0. */
  readonly callNumbers: readonly number[];
}

/**
 * The description of a violation, from which a finding is reported. It is `unjudged` if no trial has ended,
 * as after an uncaught exception or a broken invariant.
 */
export type FindingEvidence = FindingAccount & { readonly story: readonly RunLogEvent[] } & (
    | { readonly kind: 'unjudged' }
    | ({ readonly kind: 'judged' } & FindingJudgement)
  );

type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

/** Either kind of evidence as users see it. The fields of the judgement are absent if there was none. */
export interface FindingDescription extends FindingAccount, Optional<FindingJudgement> {}

/** One distinct problem that exploration has found. */
export interface Finding extends FindingDescription {
  readonly severity: 'failure' | 'warning' | 'accepted';
  /** The reason that the scenario's `accept` gives. */
  readonly reason?: string | undefined;
  /** The entries of `accept` that cover it. */
  readonly acceptedBy?: readonly string[] | undefined;
  /** The harm that `accept` names for its id. For a failure, that is milder than its own. */
  readonly acceptedHarm?: HarmKind | undefined;
  /** The last lines that the services logged. */
  readonly log: readonly string[];
  /** It is empty if no advice is known to fit. */
  readonly remedy: string;
  /** Instructions for replaying the finding. */
  readonly replay: string;
  /** The file with the sequence diagram, unless it could not be written. */
  readonly page?: string | undefined;
}

export interface UnreachedOperation {
  readonly operation: string;
  /** The operation's most common outcome. */
  readonly refusal: string;
  readonly advice: string;
}

/** Something that a run was to test, and did not. It makes the run incomplete. */
export interface UntestedPart {
  /** The operation, job or stand-in, or `exploration` for the run as a whole. */
  readonly subject: string;
  readonly cause: string;
  readonly remedy: string;
  /** Whether any operation may depend on it, as on a child process. */
  readonly isShared?: boolean;
}

/** What ended an exploration early: a failure to report, its own budget of work, or `budgetMs`. */
export type ExplorationStopReason = 'finding' | 'work' | 'time';

/** What exploration has tried and found. */
export interface Exploration {
  /** The worst comes first. */
  readonly findings: readonly Finding[];
  readonly excused: readonly ExcusedDifference[];
  /** The operations that have overlapped other work, and those that were stalled or got a fault. */
  readonly raced: readonly string[];
  readonly interrupted: readonly string[];
  /** The operations that succeeded at least once. */
  readonly reached: readonly string[];
  readonly unreached: readonly UnreachedOperation[];
  /** The outcomes of the calls that ran without faults. */
  readonly outcomes: OutcomeCounts;
  /** The number of ordered pairs of operations that were raced, one running while the other was paused. */
  readonly pairs: number;
  /** The number of distinct reads, commits and external API requests at which a fault was injected. */
  readonly points: number;
  readonly trials: number;
  /** False if a budget or a failure ended the exploration while it was still finding new behaviour. */
  readonly isComplete: boolean;
  readonly stopReason?: ExplorationStopReason | undefined;
  readonly untested: readonly UntestedPart[];
  /** What was left out, and why. */
  readonly notes: readonly string[];
}

export type RawExplorationResult = Omit<Exploration, 'findings'> & {
  readonly evidence: readonly FindingEvidence[];
  /** The operations, timers and jobs that ran. It is absent if an invariant was the judge. */
  readonly subjects?: readonly string[];
  /** What the search was doing last. */
  readonly stoppedWhile?: string;
};
