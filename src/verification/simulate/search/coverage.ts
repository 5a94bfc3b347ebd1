import type { UnreachedOperation, UntestedPart } from '../findings/finding.ts';
import {
  backgroundPointsOf,
  backgroundWorkNameAt,
  type CandidateCall,
  interleavingPointsOf,
  tablesAtFaultPoints,
  transientTablesOf,
} from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import { addOutcomeCounts, type OutcomeCounts } from '../primitives/outcomes.ts';
import { touchesOnlyPlatformTables } from '../primitives/points.ts';
import type { ApplicationTimer } from '../run/application-timers.ts';
import { type CallableOperation, type CallReply, replyOutcomeOf, type SimulatedCall } from '../run/call.ts';

/** What an exploration has tried, and what it has learned about the operations. */
export class ExplorationCoverage {
  readonly outcomes: OutcomeCounts = {};
  readonly pairs = new Set<string>();
  readonly points = new Set<string>();
  /** The operations that have overlapped other work, and those that were stalled or got a fault. */
  readonly raced = new Set<string>();
  readonly interrupted = new Set<string>();
  readonly timers = new Set<ApplicationTimer>();
  readonly exploredTimers = new Set<ApplicationTimer>();
  /**
   * The operations whose result depends on an instance's in-memory state, so that the system must be
   * restarted for each trial.
   */
  readonly usesMemory = new Set<string>();
  /** The operations that succeed only for some seconds after the call before them. */
  readonly perishable = new Set<string>();
  /** The operations that write, and have a point at which another call can come between. */
  readonly holdable = new Set<string>();
  /** The operations that have crashed a process. They are not called again. */
  readonly fatal = new Set<string>();
  /** The operations, timers, jobs and services that have run. */
  readonly subjects = new Set<string>();
  readonly #untested = new Map<string, UntestedPart>();
  /** The points that a trial was to disturb and did not, by their keys in `points`. */
  readonly #misses = new Map<string, UntestedPart>();
  /** The operations that appear to use a cache, because they read less when they are called again. */
  readonly cachedReads = new Set<string>();
  /** The cached reads that some write was seen to invalidate. */
  readonly invalidatedReads = new Set<string>();
  /** The operations whose stale result was fresh again after a minute. */
  readonly expiringReads = new Set<string>();
  /** The call signatures whose results differ even between runs without faults, each with its operation. */
  readonly unrepeatable = new Map<string, string>();
  /** How often each operation has wasted time, by leaving work unfinished or by only waiting. */
  readonly slowCounts = new Map<string, number>();
  /** Set once a request was seen to do its work in Redis keys that are not compared. */
  uncomparedKeysWarning: string | undefined;
  /** The number of distinct behaviours discovered so far. */
  discoveries = 0;
  readonly #visits = new Map<string, number>();
  readonly #tables = new Map<string, Set<string>>();
  readonly #jobTables = new Map<string, Set<string>>();
  readonly #transientTables = new Map<string, Set<string>>();
  readonly #statuses = new Map<string, number>();

  /** Counts a use of `key`, and returns whether it has been used at most `timesMax` times. */
  isDue(key: string, timesMax: number): boolean {
    const visits = (this.#visits.get(key) ?? 0) + 1;
    this.#visits.set(key, visits);
    return visits <= timesMax;
  }

  /** Counts a use of `key` for each of the cases, and returns whether it is the first use for any of them. */
  isAnyDue(key: string, cases: readonly string[]): boolean {
    return cases.filter((each) => this.isDue(`${key} in ${each}`, 1)).length > 0;
  }

  isNew(behaviour: string): boolean {
    const isNew = this.isDue(behaviour, 1);
    if (isNew) this.discoveries += 1;
    return isNew;
  }

  hasSucceeded(operation: string): boolean {
    return this.outcomes[operation]?.ok !== undefined;
  }

  /** The tables that any call of the operation has used. */
  tablesOf(operation: string): ReadonlySet<string> {
    return this.#tables.get(operation) ?? new Set();
  }

  /** The tables that the background work of any call of the operation has used. */
  jobTablesOf(operation: string): ReadonlySet<string> {
    return this.#jobTables.get(operation) ?? new Set();
  }

  /** The tables that a call of the operation has written, and that were unchanged after its work. */
  transientTablesOf(operation: string): ReadonlySet<string> {
    return this.#transientTables.get(operation) ?? new Set();
  }

  /** Lets each call be studied again. */
  forgetControlRuns(): void {
    this.unrepeatable.clear();
    this.usesMemory.clear();
    this.#visits.clear();
  }

  noteCall({ call, alone, isWriter }: CandidateCall): void {
    const { name, isTimer } = call.operation;
    for (const subject of [
      name,
      ...alone.points.flatMap((point) => [point.service, backgroundWorkNameAt(point)]),
    ])
      this.subjects.add(subject);
    if (isWriter && interleavingPointsOf(alone).length + alone.uncommitted.length > 0)
      this.holdable.add(name);
    if (alone.points.filter(({ phase }) => phase === 'after').length > limits.pointsPerCallMax && isWriter)
      this.noteUntested(
        name,
        `${name} has more than ${limits.pointsPerCallMax} points, and the later ones are never disturbed.`,
        'Check the rest with an invariant.',
      );

    this.noteSleeps(call, alone);

    this.#tables.set(name, new Set([...this.tablesOf(name), ...tablesAtFaultPoints(alone.points)]));
    const inJobs = tablesAtFaultPoints(backgroundPointsOf(alone));
    this.#jobTables.set(name, new Set([...this.jobTablesOf(name), ...inJobs]));
    this.#transientTables.set(
      name,
      new Set([...this.transientTablesOf(name), ...transientTablesOf(alone)]),
    );

    const onlyWaited = !isTimer && alone.points.length === 0 && alone.durationMs > limits.slowCallMs;
    if (alone.unfinished.length > 0 || onlyWaited)
      this.slowCounts.set(name, (this.slowCounts.get(name) ?? 0) + 1);
    for (const reply of isTimer || call.variation ? [] : alone.replies) this.noteReply(call, reply);
  }

  /** Records the background work of an undisturbed trial that slept for longer than the trial could wait. */
  noteSleeps({ operation }: SimulatedCall, { asleepAt }: TrialObservation): void {
    for (const site of asleepAt)
      this.noteUntested(
        operation.name,
        `Background work was still waiting at ${site} when a trial ended, so the rest was not tested.`,
        'Shorten that wait in the simulation, or clear the timeout if nothing waits for it.',
      );
  }

  noteReply({ operation: { name } }: SimulatedCall, reply: CallReply): void {
    addOutcomeCounts(this.outcomes, { [name]: { [replyOutcomeOf(reply)]: 1 } });
    this.#statuses.set(`${name} ${replyOutcomeOf(reply)}`, reply.status);
  }

  /** Records that a call was disturbed at a point, and that `other` ran meanwhile. */
  notePoint(call: SimulatedCall, point: VisitedFaultPoint, other: SimulatedCall | undefined): void {
    this.points.add(pointKeyOf(call, point));
    if (other === undefined) {
      this.interrupted.add(call.operation.name);
      return;
    }

    this.pairs.add(`${call.operation.name} ${other.operation.name}`);
    this.raced.add(call.operation.name).add(other.operation.name);
  }

  /** Records a point that a trial failed to disturb. It is reported unless another trial succeeds. */
  noteMiss(call: SimulatedCall, point: VisitedFaultPoint, obstacle: string): void {
    // How often Holdfast's own workers commit depends on their timing.
    if (call.variation !== undefined || touchesOnlyPlatformTables(point)) return;

    const subject = call.operation.name;
    this.#misses.set(pointKeyOf(call, point), {
      subject,
      cause: `${subject} was not disturbed ${point.label}, because ${obstacle}.`,
      remedy:
        'Make the call repeatable from a fresh start: fix its errors, and turn off limits and sampling.',
    });
  }

  noteUntested(subject: string, cause: string, remedy: string): void {
    this.#untested.set(cause, { subject, cause, remedy });
  }

  /** What was to be tested and was not. Each operation's missed points are represented by the first. */
  get untested(): UntestedPart[] {
    const missed = [...this.#misses].flatMap(([key, part]) => (this.points.has(key) ? [] : part));
    const unrepeatable = [...new Set(this.unrepeatable.values())].map((subject) => ({
      subject,
      cause: `Some calls of ${subject} differ between undisturbed runs, so they were not disturbed.`,
      remedy: "List the tables that vary in the scenario's ignore, or check it with an invariant.",
    }));
    return [
      ...this.#untested.values(),
      ...unrepeatable,
      ...[...Map.groupBy(missed, ({ subject }) => subject).values()].flatMap((parts) => parts.slice(0, 1)),
    ];
  }

  unreached(operations: readonly CallableOperation[], isComplete: boolean): UnreachedOperation[] {
    const names = operations.map(({ name }) => name).filter((name) => !this.hasSucceeded(name));

    return names.map((operation) => {
      const refusal = this.#commonestRefusalOf(operation);
      if (refusal === undefined && !isComplete)
        return { operation, refusal: 'not called', advice: 'Allow more time.' };

      const advice = adviceFor(this.#statuses.get(`${operation} ${refusal}`) ?? 400);
      return { operation, refusal: refusal ?? 'no input found', advice };
    });
  }

  /**
   * Returns an operation's most common error response. Every random walk (a sequence of generated calls)
   * begins signed out, so 401 is returned only if there was no other error.
   */
  #commonestRefusalOf(operation: string): string | undefined {
    const counts = Object.entries(this.outcomes[operation] ?? {});
    const refusals = counts.sort((a, b) => b[1] - a[1]).map(([refusal]) => refusal);
    return refusals.find((refusal) => this.#statuses.get(`${operation} ${refusal}`) !== 401) ?? refusals[0];
  }
}

const pointKeyOf = ({ operation }: SimulatedCall, { service, label, visit }: VisitedFaultPoint): string =>
  `${operation.name} ${service} ${label} ${visit}`;

function adviceFor(status: number): string {
  if (status === 429) return "Raise the rate limit in the scenario's env.";
  if (status === 400)
    return "Add examples to its schema, or return valid values from the scenario's setup.";
  if (status === 401)
    return "Return callers with credentials from the scenario's setup, or list its users.";
  if (status === 403) return "Return a caller with this permission from the scenario's setup.";
  if (status === 0 || status >= 500)
    return 'Fix the error, or add the stand-in or the setting that it needs.';
  return "Create what it needs in the scenario's setup, and return the ids.";
}
