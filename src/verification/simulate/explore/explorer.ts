import { describeError, HoldfastError, must, Prng } from '../../../foundation/std/index.ts';
import type { CallableOperation, ExecutedCall, SimulatedCall, SimulatedCallSource } from '../calls/call.ts';
import { describeCall } from '../report/describe.ts';
import {
  type ExplorationStopReason,
  type FindingEvidence,
  findingId,
  type RawExplorationResult,
} from '../report/finding.ts';
import { isFatalSimulationError, type SimulationRun } from '../run.ts';
import type { FaultKind } from '../world.ts';
import { ExplorationBudget } from './budget.ts';
import { type CandidateCall, isClockAdvancingCall } from './candidate.ts';
import { unfinishedWorkViolation } from './checks/check.ts';
import { TrialComparator } from './comparison.ts';
import { ExplorationCoverage } from './coverage.ts';
import { ExplorationCheckSelector } from './examiner.ts';
import { FindingCollector } from './findings.ts';
import { ExplorationFrontier, type UnexploredBranch } from './frontier.ts';
import { limits } from './limits.ts';
import { ExplorationSessionProvider } from './sessions.ts';
import { ExploredSystemState } from './state.ts';
import { isDeadlineExpiryCall, pseudoCallToFireTimer } from './timers.ts';
import { RandomWalk } from './walk.ts';

export interface StateExplorerOptions {
  readonly source: SimulatedCallSource;
  readonly seed: number;
  readonly faults: readonly FaultKind[];
  /** Tables, columns and hosts of external APIs that are not compared. */
  readonly ignore: readonly string[];
  /** The id of a finding at which to stop. */
  readonly until: string | undefined;
  /** Starts the system without faults, and runs the scenario's setup. */
  start(seed: number): Promise<SimulationRun>;
  isOutOfTime(): boolean;
  /** Whether a finding fails the simulation, as opposed to being accepted. */
  isFailure(evidence: FindingEvidence): boolean;
}

/**
 * Finds bugs without a user-defined invariant. It runs calls with an injected fault or a concurrent call, and
 * compares the results with those of the same calls run alone from the same state. It advances from the
 * initial state one call at a time, and examines the calls that are possible at each step.
 */
export class StateExplorer {
  readonly #options: StateExplorerOptions;
  readonly #sessions: ExplorationSessionProvider;
  readonly #budget: ExplorationBudget;
  readonly #comparison: TrialComparator;
  readonly #random: Prng;
  readonly #coverage = new ExplorationCoverage();
  readonly #findings = new FindingCollector();
  readonly #frontier = new ExplorationFrontier();
  /** The operations that have crashed a process. They are not called again. */
  readonly #fatal = new Set<string>();
  #isCutShort = false;

  constructor(options: StateExplorerOptions) {
    this.#options = options;
    this.#sessions = new ExplorationSessionProvider(options.start, options.seed);
    this.#budget = new ExplorationBudget(this.#sessions, options.source);
    this.#comparison = new TrialComparator(options.ignore);
    this.#random = new Prng(options.seed);
  }

  async explore(): Promise<RawExplorationResult> {
    try {
      if (await this.#watchIdle()) await this.#walkRepeatedly();
    } finally {
      await this.#sessions.close();
    }

    const coverage = this.#coverage;
    const operations = this.#options.source.operations.filter(({ isPreparation }) => !isPreparation);
    const isComplete = !this.#isOver();
    return {
      evidence: [...this.#findings.confirmed.values()],
      reached: operations.map(({ name }) => name).filter((name) => coverage.hasSucceeded(name)),
      unreached: coverage.unreached(operations, isComplete),
      outcomes: coverage.outcomes,
      pairs: coverage.pairs.size,
      points: coverage.points.size,
      trials: this.#sessions.trials,
      isComplete,
      stopReason: isComplete ? undefined : this.#stopReason(),
      notes: this.#notes(),
    };
  }

  #notes(): string[] {
    const periodic = [...this.#sessions.timing.periodic];
    const unrepeatable = [...new Set(this.#coverage.unrepeatable.values())];
    const exhausted = [...this.#budget.exhausted].join(', ');

    const isThorough = !this.#options.source.isScript && !this.#isOver();
    const unused = isThorough ? this.#sessions.unused : [];

    return [
      ...unused.map(
        (name) => `Exploration never used ${name}. Create what leads to it in the scenario's setup.`,
      ),
      ...periodic.map((name) => `${name} changes without any call, so it was not compared.`),
      ...unrepeatable.map(
        (name) => `Some calls of ${name} differ between undisturbed runs, so they were not disturbed.`,
      ),
      ...this.#findings.unconfirmed.map((id) => `A suspected ${id} did not repeat from a fresh start.`),
      ...(exhausted ? [`The budget left out some checks of ${exhausted}. Another seed tries others.`] : []),
    ];
  }

  #stopReason(): ExplorationStopReason {
    const { until = '' } = this.#options;
    if (this.#isCutShort || this.#findings.confirmed.has(until)) return 'finding';
    return this.#budget.isSpent ? 'work' : 'time';
  }

  #isOver(): boolean {
    const { until = '', isOutOfTime } = this.#options;
    return this.#budget.isSpent || this.#isCutShort || this.#findings.confirmed.has(until) || isOutOfTime();
  }

  /** Records what the system writes when no call is made. Resolves to false if it never becomes idle. */
  async #watchIdle(): Promise<boolean> {
    const sessions = this.#sessions;
    const state = new ExploredSystemState(sessions, this.#comparison, []);
    const { tables } = await sessions.stateAfter([]);
    const run = must(sessions.run, 'a running system');
    checkIgnored(this.#options.ignore, Object.keys(tables), [...run.externals.keys()]);

    const idle = await state.serial(limits.idleMs);
    sessions.timing.noteIdle(idle.points);
    this.#comparison.prepare({
      idColumns: run.stores.flatMap(({ idColumns = [] }) => idColumns),
      instances: run.plan.programs
        .filter(({ instance, service }) => instance !== service)
        .flatMap(({ instance, port }) => [instance, `:${port}`]),
      ignored: [...sessions.timing.periodic],
    });

    const rests = async (from: ExploredSystemState) =>
      unfinishedWorkViolation(await from.serial(limits.idleMs), [], 'the start');
    return !(await this.#findings.run(rests, state));
  }

  async #walkRepeatedly(): Promise<void> {
    const { source } = this.#options;
    const coverage = this.#coverage;

    for (let index = 0, idleWalks = 0; !this.#isOver(); index++) {
      const { discoveries } = coverage;
      await this.#walk(index);
      if (!source.isScript) await this.#followBranches();
      idleWalks = coverage.discoveries === discoveries ? idleWalks + 1 : 0;

      const hasReachedAll = source.operations.every(({ name }) => coverage.hasSucceeded(name));
      const isExhausted = idleWalks >= this.#idleWalksAllowed(hasReachedAll) && !this.#frontier.next;
      if (source.isScript || isExhausted) return;

      // Exploration ends early once it has a failure to report and has tried every operation.
      this.#isCutShort = this.#hasEnoughToReport() && (hasReachedAll || idleWalks > 0);
    }
  }

  #hasEnoughToReport(): boolean {
    const { source, isFailure, until } = this.#options;
    const hasFailed = [...this.#findings.confirmed.values()].some(isFailure);
    const hasLookedOn =
      this.#sessions.trials > limits.trialsPerOperationIfFailed * source.operations.length;
    return until === undefined && hasFailed && hasLookedOn;
  }

  async #followBranches(): Promise<void> {
    for (let count = 0; count < limits.branchesPerWalk; count++) {
      const branch = this.#frontier.next;
      if (branch === undefined || this.#isOver() || this.#hasEnoughToReport()) return;
      await this.#walk(branch.walk, branch);
    }
  }

  #idleWalksAllowed(hasReachedAll: boolean): number {
    const usual = Math.min(Math.max(this.#writerCount, limits.idleWalksMin), limits.idleWalksMax);
    if (!hasReachedAll) return 2 * usual;

    const isUndersampled = this.#sessions.trials < limits.trialsMin && this.#coverage.pairs.size > 0;
    return isUndersampled ? limits.idleWalksOfSmallService : usual;
  }

  get #writerCount(): number {
    return this.#options.source.operations.filter(({ method }) => method !== 'GET').length;
  }

  /**
   * Runs one random walk (a sequence of generated calls), either from the initial state or from a branch that
   * the walk with this index did not take.
   */
  async #walk(index: number, branch?: UnexploredBranch): Promise<void> {
    const depth = Math.min(limits.depthBase + this.#writerCount, limits.depthMax);
    const userCount = limits.usersOfWalks[index % limits.usersOfWalks.length] ?? 1;
    const walk = new RandomWalk({
      coverage: this.#coverage,
      frontier: this.#frontier,
      random: this.#random,
      ...(branch ? { depth: limits.branchDepth, userCount: 0 } : { depth, userCount }),
    });

    const history = [...(branch?.history ?? [])];
    try {
      if (branch) await this.#advance(history, walk.take(branch.candidate));
      await this.#follow(walk, index, history);
    } catch (error) {
      await this.#noteException(error, history);
    }
  }

  async #advance(history: ExecutedCall[], call: SimulatedCall): Promise<void> {
    const needsFresh = this.#coverage.usesMemory.has(call.operation.name);
    history.push(await this.#sessions.advance(history, call, needsFresh));
  }

  async #follow(walk: RandomWalk, index: number, history: ExecutedCall[]): Promise<void> {
    const { source, faults } = this.#options;
    const coverage = this.#coverage;
    const parts = {
      coverage,
      findings: this.#findings,
      budget: this.#budget,
      faults,
      toleratesServerErrors: source.toleratesServerErrors ?? false,
      isOver: () => this.#isOver(),
    };
    const wants = (operation: CallableOperation): boolean => source.isScript || walk.wants(operation);

    while (!walk.isOver && !this.#isOver()) {
      const { timers, scheduleCount, ...known } = await this.#sessions.stateAfter(history);
      const hasSucceeded = (name: string): boolean => coverage.hasSucceeded(name);
      const proposed = await source.propose({
        ...known,
        walk: index,
        history,
        random: this.#random,
        hasSucceeded,
        wants,
      });

      const examiner = new ExplorationCheckSelector(
        new ExploredSystemState(this.#sessions, this.#comparison, [...history]),
        parts,
      );
      const calls = [...proposed, ...timers.map(pseudoCallToFireTimer)].filter(
        (call) => wants(call.operation) && !this.#isNeedless(call, walk, history),
      );
      const candidates = await this.#tryEach(examiner, calls, history);
      await examiner.examine(candidates, scheduleCount);
      for (const candidate of walk.branchesOf(candidates))
        this.#frontier.offer({ walk: index, history: [...history], candidate });

      const next = source.isScript ? proposed[0] : walk.choose(candidates);
      if (proposed.length === 0 || this.#isOver()) return;
      if (next !== undefined) await this.#advance(history, next);
      if (!source.isScript && this.#hasEnoughToReport()) walk.shorten();
    }
  }

  async #tryEach(
    examiner: ExplorationCheckSelector,
    calls: readonly SimulatedCall[],
    history: readonly ExecutedCall[],
  ): Promise<CandidateCall[]> {
    const coverage = this.#coverage;
    const candidates: CandidateCall[] = [];

    for (const call of calls) {
      const { name, isPreparation } = call.operation;
      const isHopeless =
        this.#fatal.has(name) || (coverage.slowCounts.get(name) ?? 0) >= limits.slowCallsMax;
      if (isPreparation || isHopeless || this.#isOver()) continue;

      // Clocks cannot be moved back, so a call that moves them requires a restart of the system.
      if (isClockAdvancingCall(call)) {
        const isCovered = candidates.some((each) => each.call.operation.isTimer && each.isWriter);
        const timesMax = isCovered || isDeadlineExpiryCall(call) ? 1 : 3;
        if (!coverage.isDue(`${name} after ${history.at(-1)?.call.operation.name}`, timesMax)) continue;
      }
      const candidate = await examiner.tryAlone(call);
      if (candidate !== undefined && !call.isProbe) candidates.push(candidate);
    }
    return candidates;
  }

  /** Whether a read or a sign-in can be skipped: it has succeeded, and its tables have not changed since. */
  #isNeedless(
    { operation, isProbe }: SimulatedCall,
    walk: RandomWalk,
    history: readonly ExecutedCall[],
  ): boolean {
    const coverage = this.#coverage;
    const { name, method } = operation;
    const isPlainRead = method === 'GET' && !coverage.cachedReads.has(name);
    const isRoutine = !isProbe && (isPlainRead || walk.isSpareEntry(operation));
    if (this.#options.source.isScript || !isRoutine || !coverage.hasSucceeded(name)) return false;

    const written = Object.keys(history.at(-1)?.written ?? {});
    const isAffected = written.some((table) => coverage.tablesOf(name).has(table.replace(/^[^.]*\./, '')));
    return !isAffected && history.length % limits.unaffectedCallPeriod !== 0;
  }

  /** Records an uncaught exception in a service, which stops the simulated system and so ends the walk. */
  async #noteException(error: unknown, history: readonly ExecutedCall[]): Promise<void> {
    const { run } = this.#sessions;
    const isFromService = await this.#sessions.close().then(
      () => false,
      (failure: unknown) => failure === error,
    );
    const call = run?.lastCall;
    if (run === undefined || call === undefined || !isFromService || isFatalSimulationError(error))
      throw error;

    const { name } = call.operation;
    const id = findingId('exception', name);
    this.#fatal.add(name);
    this.#findings.confirmed.set(id, {
      id,
      check: 'exception',
      title: `A process ended after \`${name}\`: ${describeError(error)}`,
      history: history.map((step) => describeCall(step.call)),
      calls: [describeCall(call)],
      found: [],
      allowed: [],
      story: run.world.story,
    });
  }
}

function checkIgnored(
  ignored: readonly string[],
  tables: readonly string[],
  origins: readonly string[],
): void {
  const names = [
    ...tables.flatMap((table) => [table, table.replace(/^[^.]*\./, '')]),
    ...origins.flatMap((origin) => [origin, new URL(origin).host]),
  ];
  // `ignore` entries for Redis are not validated, because the pseudo-table of a key prefix exists only once
  // such a key does.
  const unknown = ignored
    .filter((entry) => !entry.startsWith('redis.'))
    .find((entry) => !names.includes(entry) && !names.includes(entry.replace(/\.[^.]*$/, '')));
  if (unknown === undefined) return;
  const text =
    `ignore names ${unknown}, which is no table or outside host. ` +
    `The tables are: ${tables.join(', ')}.`;
  throw new HoldfastError('invalid_argument', text);
}
