import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../calls/call.ts';
import type { FaultKind } from '../world.ts';
import { JobAndTimerRaceCheckSelector } from './background.ts';
import type { ExplorationBudget } from './budget.ts';
import {
  type CandidateCall,
  canCallsInterfere,
  candidateCallOf,
  consumerStartFaultPoints,
  describeCallInputOverlap,
  executionSignatureOf,
  faultKindOfInterruption,
  injectableFaultsOf,
  interleavingPointsOf,
  isClockAdvancingCall,
  tablesAtFaultPoints,
  writesAnyTable,
} from './candidate.ts';
import { raceChecksAgainstBatchCall } from './checks/batches.ts';
import type { ExplorationCheck } from './checks/check.ts';
import { faultRecoveryCheck, stalledCallCheck } from './checks/faults.ts';
import {
  cacheInvalidationCheck,
  cacheIsolationCheck,
  cacheRaceCheck,
  crossInstanceConsistencyCheck,
} from './checks/instances.ts';
import { didOnlySecondCallReturn500, serializabilityCheck } from './checks/race.ts';
import {
  clockSkewCheck,
  idempotencyCheck,
  lateDuplicateCheck,
  noServerErrorCheck,
  rowOwnershipCheck,
} from './checks/undisturbed.ts';
import { isWebhookDeliveryCall, webhookDuplicateCheck, webhookOrderCheck } from './checks/webhooks.ts';
import { mayCallsConflictOnTables, overlappingIdFieldsOf } from './conflicts.ts';
import type { ExplorationCoverage } from './coverage.ts';
import type { FindingCollector } from './findings.ts';
import { limits } from './limits.ts';
import type { VisitedFaultPoint } from './observation.ts';
import type { ExploredSystemState } from './state.ts';
import { isApplicationTimerCall, isDeadlineExpiryCall } from './timers.ts';

const selfReport = /health|metrics|stats|uptime|version|ping/i;

/** How two calls affect each other when they run one at a time. */
interface Interaction {
  /** A deduplication key, equal for pairs of calls that behave alike. */
  readonly key: string;
  readonly commutes: boolean;
}

export interface CheckSelectorDependencies {
  readonly coverage: ExplorationCoverage;
  readonly findings: FindingCollector;
  readonly budget: ExplorationBudget;
  readonly faults: readonly FaultKind[];
  readonly toleratesServerErrors: boolean;
  isOver(): boolean;
}

/** Chooses the checks for the calls of one state. It skips behaviour that has been checked before. */
export class ExplorationCheckSelector {
  readonly #parts: CheckSelectorDependencies;
  readonly #coverage: ExplorationCoverage;
  readonly #restored: ExploredSystemState;
  readonly #fresh: ExploredSystemState;

  constructor(state: ExploredSystemState, parts: CheckSelectorDependencies) {
    this.#parts = parts;
    this.#coverage = parts.coverage;
    this.#restored = state;
    this.#fresh = state.with({ isFresh: true });
  }

  /** Runs a call alone. Resolves to undefined if it ends in a server error or leaves work unfinished. */
  async tryAlone(call: SimulatedCall): Promise<CandidateCall | undefined> {
    const coverage = this.#coverage;
    const first = candidateCallOf(call, await this.#stateFor(call).serial(call));
    coverage.noteCall(first);
    if (first.alone.replies.some(isReplyOutcomeUnknown) || first.alone.unfinished.length > 0) {
      // Skip the check for a pseudo-call that advances the clock past a deadline, because a scheduled job may
      // need longer than a trial to catch up with the skipped days.
      if (!isDeadlineExpiryCall(call)) await this.#run(noServerErrorCheck(call), call);
      return undefined;
    }

    const isPlainRefusal = !first.isWriter && !first.alone.replies.every(isSuccessReply);
    if (coverage.isNew(`alone ${first.behaviour}`) && !isPlainRefusal) await this.#study(first);
    await this.#run(rowOwnershipCheck(call), call);
    return candidateCallOf(call, await this.#stateFor(call).serial(call));
  }

  /** Tests each call that writes: with injected faults, and in a race with each of the other calls. */
  async examine(candidates: readonly CandidateCall[], scheduleCount: number): Promise<void> {
    const coverage = this.#coverage;
    const background = new JobAndTimerRaceCheckSelector(this.#parts, (...calls) =>
      this.#stateFor(...calls),
    );
    const isUsable = ({ behaviour }: CandidateCall): boolean => !coverage.unrepeatable.has(behaviour);
    const writers = candidates.filter((each) => each.isWriter && isUsable(each));
    const unseen = writers.filter(({ behaviour }) => coverage.isNew(`faults ${behaviour}`));

    const spendOn = ({ call }: CandidateCall, checks: () => Promise<void>): Promise<void> =>
      this.#parts.budget.spendOn(call.operation.name, checks);

    for (const candidate of unseen) await spendOn(candidate, () => this.#stall(candidate));
    for (const timer of unseen.filter(({ call }) => isApplicationTimerCall(call)))
      await background.raceInstances(timer);
    await this.#compareCachedReads(candidates.filter(isUsable));

    for (const writer of writers) {
      for (const partner of candidates.filter(isUsable)) {
        if (this.#parts.isOver()) return;
        await spendOn(partner, () => this.#compareInstances(writer, partner));
        await spendOn(writer, () => this.#pair(writer, partner));
        await spendOn(writer, () => this.#overlapBatch(writer, partner, scheduleCount));
      }
    }

    // Faults are injected only once for each distinct execution path, so they are exempt from the operation's
    // budget. No fault is injected into an application timer, because recovery may happen at any later firing
    // of the timer, which a trial does not observe.
    for (const candidate of unseen.filter(({ call }) => !isApplicationTimerCall(call)))
      await this.#interrupt(candidate);

    const previous = this.#restored.history.at(-1);
    if (previous !== undefined) await background.overtakeJobs(previous, candidates.filter(isUsable));
  }

  #stateFor(...calls: SimulatedCall[]): ExploredSystemState {
    const needsFresh = calls.some(({ operation }) => this.#coverage.usesMemory.has(operation.name));
    return needsFresh ? this.#fresh : this.#restored;
  }

  async #run(check: ExplorationCheck, ...calls: SimulatedCall[]): Promise<boolean> {
    return !this.#parts.isOver() && this.#parts.findings.run(check, this.#stateFor(...calls));
  }

  #allows(fault: FaultKind): boolean {
    return this.#parts.faults.includes(fault);
  }

  /**
   * Learns which of a call's values vary between runs, and whether the call depends on an instance's
   * in-memory state.
   */
  async #study({ call, alone, behaviour }: CandidateCall): Promise<void> {
    const coverage = this.#coverage;
    const { name, method, isTimer } = call.operation;
    const state = this.#stateFor(call);

    const again = await state
      .with({ ...state.mode, isCareful: method !== 'GET' && alone.replies.every(isSuccessReply) })
      .serial(call);
    if (again.points.length < alone.points.length && method === 'GET') coverage.cachedReads.add(name);
    const hasDeferredWrites =
      tablesAtFaultPoints(again.points).size > tablesAtFaultPoints(alone.points).size;
    if (hasDeferredWrites) state.forget();

    if (!(await state.repeat([call]))) {
      if (await this.#fresh.repeat([call])) coverage.usesMemory.add(name);
      else return void coverage.unrepeatable.set(behaviour, name);
    }
    // If instances respond differently before any write, the response describes the instance itself, which is
    // not a bug.
    const isAboutInstance =
      alone.points.length === 0 && (state.history.length === 0 || selfReport.test(name));
    if (!isTimer && !isAboutInstance) await this.#run(crossInstanceConsistencyCheck(call), call);
  }

  async #stall({ call, alone }: CandidateCall): Promise<void> {
    const gaps = this.#allows('pause') ? interleavingPointsOf(alone) : [];
    // Requests to external APIs are not stalled, because a slow external API may legitimately trigger the
    // application's own timeout.
    for (const point of gaps.filter(({ kind }) => kind !== 'request')) {
      this.#coverage.notePoint(call, point);
      if (await this.#run(stalledCallCheck(call, point), call)) return;
    }
  }

  async #interrupt(candidate: CandidateCall): Promise<void> {
    const { call, alone } = candidate;
    const { name, isIdempotent, method } = call.operation;
    const isAcceptedWrite = method !== 'GET' && alone.replies.every(isSuccessReply);
    if (isAcceptedWrite && isIdempotent) await this.#run(idempotencyCheck(call), call);
    else if (isAcceptedWrite && isWebhookDeliveryCall(call))
      await this.#run(webhookDuplicateCheck(call), call);

    for (const interruption of injectableFaultsOf(candidate)) {
      const kind = faultKindOfInterruption[interruption.fault];
      const isKnown = kind !== 'external' && this.#parts.findings.has('crash', name);
      if (isKnown || !this.#allows(kind) || this.#parts.isOver()) continue;
      this.#coverage.notePoint(call, interruption.point);
      await this.#run(faultRecoveryCheck(interruption), call);
    }
  }

  async #compareInstances(writer: CandidateCall, { call, alone, behaviour }: CandidateCall): Promise<void> {
    const coverage = this.#coverage;
    const { name, isTimer } = call.operation;
    const isAffected = writesAnyTable(writer, coverage.tablesOf(name));
    if (isTimer || writer.call.operation.isTimer || !isAffected || !alone.replies.every(isSuccessReply))
      return;
    if (this.#parts.findings.has('instances', name) || coverage.expiringReads.has(name)) return;

    const shared = overlappingIdFieldsOf(describeCallInputOverlap(call, writer.call));
    if (!coverage.isDue(`instances ${writer.behaviour} ${behaviour} ${shared} ${call === writer.call}`, 2))
      return;

    // Restoring tables does not reset caches, so waiting for a cache entry to expire is useful only after a
    // restart of the system.
    const { longTrials } = this.#restored;
    const agree = crossInstanceConsistencyCheck(call, writer.call);
    const state = this.#stateFor(call, writer.call);
    const isSuspected = state.mode.isFresh || (await agree(state.with({ isHasty: true }))) !== undefined;
    if (isSuspected && (await this.#parts.findings.run(agree, this.#fresh))) return;

    const hasWaited = (): boolean => this.#restored.longTrials > longTrials;
    if (coverage.cachedReads.has(name) && !hasWaited()) await this.#checkInvalidation(call, writer.call);

    // Waiting for an expiry is costly, so a cache that expired after one change is assumed to always expire.
    if (hasWaited() && !this.#parts.findings.has('lagging', name)) coverage.expiringReads.add(name);
  }

  async #checkInvalidation(read: SimulatedCall, change: SimulatedCall): Promise<void> {
    const { invalidatedReads } = this.#coverage;
    const { findings } = this.#parts;
    const { name } = read.operation;
    const fresh = this.#fresh;
    if (findings.has('stale', name)) return;

    const around = await fresh.serial(read, read, change, read);
    const responseAt = (index: number): string => fresh.comparison.response(read, around, index);
    if (responseAt(1) === responseAt(-1)) {
      await findings.run(cacheInvalidationCheck(read, change, invalidatedReads.has(name)), fresh);
      return;
    }

    // Count this as a cache invalidation only if the earlier reads succeeded. An error response was never
    // cached, so there was nothing to invalidate.
    if (around.replies.slice(0, 2).every(isSuccessReply)) invalidatedReads.add(name);
    const point = (await fresh.serial(read)).points.findLast(({ kind }) => kind === 'read');
    if (point) await findings.run(cacheRaceCheck(read, change, point), fresh);
  }

  async #compareCachedReads(candidates: readonly CandidateCall[]): Promise<void> {
    const coverage = this.#coverage;
    const { findings } = this.#parts;
    const reads = candidates.filter(({ call }) => coverage.cachedReads.has(call.operation.name));

    for (const { call: earlier } of reads.filter(({ alone }) => alone.replies.every(isSuccessReply))) {
      const { name } = earlier.operation;
      const others = reads.filter(({ call }) => call !== earlier && call.operation.name === name);

      for (const { call } of others) {
        if (this.#parts.isOver() || findings.has('cache-key', name)) break;
        if (
          coverage.isDue(
            `cache-key ${name} ${describeCallInputOverlap(earlier, call)}`,
            limits.cacheKeySamples,
          )
        )
          await findings.run(cacheIsolationCheck(earlier, call), this.#fresh);
      }
    }
  }

  async #pair(first: CandidateCall, second: CandidateCall): Promise<void> {
    const coverage = this.#coverage;
    const held = first.call;
    const other = second.call;
    if (!mayCallsConflictOnTables(first, second) || this.#parts.findings.has('stall', held.operation.name))
      return;

    const overlap = describeCallInputOverlap(held, other);
    const isMirrored = held.operation === other.operation && held.isMirror !== other.isMirror;
    const kind = `${first.behaviour} | ${second.behaviour} | ${overlap} ${isMirrored}`;
    if (second.isWriter && first !== second && coverage.isAnyDue(`order ${kind}`, ['', ...second.labels]))
      await this.#reorder(held, other, overlap);

    const points = [
      ...interleavingPointsOf(first.alone).toReversed(),
      ...consumerStartFaultPoints(first.alone),
    ];
    const interaction = points.length > 0 ? await this.#newInteraction(first, second, kind) : undefined;
    if (interaction !== undefined) await this.#race(first, second, points, interaction);
  }

  /** Runs two calls in both orders. Resolves to undefined if enough pairs that behave alike have raced. */
  async #newInteraction(
    first: CandidateCall,
    second: CandidateCall,
    kind: string,
  ): Promise<Interaction | undefined> {
    const coverage = this.#coverage;
    const held = first.call;
    const other = second.call;
    const state = this.#stateFor(held, other);
    const isCostly = state.mode.isFresh || isClockAdvancingCall(held) || isClockAdvancingCall(other);
    const isPromising = second.isWriter && canCallsInterfere(first, second);
    const samples = isPromising && !isCostly ? limits.pairSamples : 1;

    // Also distinguish pairs by the data that their handlers may branch on, because a race may show only in
    // one state of a row, or when one more call would exhaust a quota.
    const labels = [...first.labels, ...second.labels.map((label) => `other ${label}`), this.#era];
    const amounts = isCostly ? '' : `${first.amounts} ${second.amounts}`;
    const isUnusual =
      isPromising &&
      coverage.isDue(`pair ${kind} ${labels} ${amounts}`, 1) &&
      coverage.isDue(`unusual ${kind}`, isCostly ? limits.pairSamples : limits.circumstanceSamples);
    if (!coverage.isDue(`pair ${kind}`, samples) && !isUnusual) return undefined;

    const forward = await state.serial(held, [other, 1]);
    const outcome = `pair ${kind} ${executionSignatureOf(forward)}`;
    const hasNewLabel = isPromising && coverage.isAnyDue(outcome, labels);
    if (!coverage.isDue(outcome, samples) && !hasNewLabel) return undefined;
    const hasFailed = await this.#run(noServerErrorCheck(other, held), held, other);
    const isRefusal = this.#parts.toleratesServerErrors && didOnlySecondCallReturn500(forward);
    if (hasFailed && !isRefusal) return undefined;
    if (!second.isWriter && state.comparison.isSame(forward, first.alone)) return undefined;

    const backward = await state.serial(other, [held, 1]);
    const commutes = state.comparison.isSame(forward, backward);
    const names = `${held.operation.name} ${other.operation.name}`;
    const paths = `race ${names} ${executionSignatureOf(forward)} ${executionSignatureOf(backward)}`;
    coverage.isNew(`${paths} ${commutes}`);

    // If the calls commute, pairs are distinguished only by whether they touch the same row.
    const overlap = describeCallInputOverlap(held, other);
    const variant = commutes ? `${first === second} ${overlappingIdFieldsOf(overlap)}` : overlap;
    const key = `${paths} ${commutes} ${variant}`;
    const rowCount = Math.min(3, Object.values(forward.removed).flat().length);
    const isDue = coverage.isDue(`${key} ${rowCount}`, isPromising && !isCostly ? 2 : 1);
    const isDueForLabel = isPromising && coverage.isAnyDue(`${paths} ${commutes}`, labels);
    return isDue || isDueForLabel ? { key, commutes } : undefined;
  }

  /**
   * A key that identifies which deadlines have passed. Handlers branch on that, but the rows do not change
   * when a deadline passes.
   */
  get #era(): string {
    const passed = this.#restored.history.filter(({ call }) => isDeadlineExpiryCall(call));
    return `after ${passed.map(({ call }) => call.operation.name)}`;
  }

  /** Races a call with the batch job that later processes the rows that such calls write. */
  async #overlapBatch(writer: CandidateCall, batch: CandidateCall, scheduleCount: number): Promise<void> {
    for (const { key, point, check } of raceChecksAgainstBatchCall(writer, batch, scheduleCount)) {
      if (!this.#coverage.isDue(`batch ${writer.behaviour} ${key}`, 1)) continue;
      this.#coverage.notePoint(writer.call, point);
      if (await this.#run(check, writer.call, batch.call)) return;
    }
  }

  /** Pauses the first call at each fault point in turn and runs the second, until a failure is found. */
  async #race(
    { call: held }: CandidateCall,
    { call: other }: CandidateCall,
    points: readonly VisitedFaultPoint[],
    { key, commutes }: Interaction,
  ): Promise<void> {
    const coverage = this.#coverage;
    const mayStall = this.#allows('pause');
    coverage.notePair(held, other);

    // Two calls of one operation are also raced on the same instance, because they may share an in-memory
    // variable.
    const isSameOperation = held.operation.name === other.operation.name;
    const sharesInstance = isSameOperation && held !== other && coverage.isDue(`shared ${key}`, 1);

    for (const point of points) {
      const isInConsumer = point.phase === 'before';
      const attempts = isInConsumer && !commutes ? limits.partitionDraws : 1;
      coverage.notePoint(held, point);

      for (const instance of sharesInstance && !isInConsumer ? [1, 0] : [1]) {
        const race = { held, other, point, instance, mayStall, attempts };
        if (await this.#run(serializabilityCheck(race), held, other)) return;
      }
    }
  }

  async #reorder(first: SimulatedCall, second: SimulatedCall, overlap: string): Promise<void> {
    const { name, isIdempotent, method } = first.operation;
    const mayArriveLate = isIdempotent && method === 'POST' && overlap !== '' && this.#allows('duplicate');
    if (mayArriveLate) await this.#run(lateDuplicateCheck(first, second), first, second);
    if (name === second.operation.name && isWebhookDeliveryCall(first) && this.#allows('delay'))
      await this.#run(webhookOrderCheck(first, second), first, second);
    if (name === second.operation.name && this.#allows('clock'))
      await this.#run(clockSkewCheck(first, second), first, second);
  }
}
