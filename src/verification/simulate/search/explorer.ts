import { describeError, HoldfastError, must } from '../../../foundation/std/index.ts';
import { describeCall } from '../calls/describe.ts';
import { noInterference, unfinishedWorkViolation } from '../checks/check.ts';
import type { ExplorationStopReason, RawExplorationResult, UntestedPart } from '../findings/finding.ts';
import { findingIdentityOf } from '../findings/identity.ts';
import { mayBeNoise } from '../judgement/noise.ts';
import { TrialComparator } from '../observation/comparison.ts';
import { limits } from '../observation/limits.ts';
import { ExplorationSessionProvider, OutOfTimeError, type SessionSource } from '../observation/sessions.ts';
import { ExploredSystemState } from '../observation/state.ts';
import { parseTimestamp } from '../primitives/timestamps.ts';
import { describeTimer } from '../run/application-timers.ts';
import type { ExecutedCall, SimulatedCallSource } from '../run/call.ts';
import { isFatalSimulationError } from '../run/run.ts';
import type { FaultKind } from '../world/world.ts';
import { ExplorationBudget } from './budget.ts';
import { ExplorationCoverage } from './coverage.ts';
import type { FindingPolicy } from './findings.ts';
import { FindingCollector } from './findings.ts';
import { GeneratedCallSearch } from './generated-search.ts';
import { searchScript } from './script-search.ts';
import { type ExplorationShard, isInShard } from './shards.ts';
import type { SearchContext } from './stage.ts';

export interface StateExplorerOptions extends FindingPolicy, SessionSource {
  readonly source: SimulatedCallSource;
  readonly faults: readonly FaultKind[];
  /** Tables, columns and hosts of external APIs that are not compared. */
  readonly ignore: readonly string[];
  /** The one operation to disturb. */
  readonly only: string | undefined;
  readonly shard: ExplorationShard | undefined;
  isOutOfTime(): boolean;
  /** Gets what the search is doing, with the number of trials so far. It is called very often. */
  onActivity(activity: string, trials: number): void;
}

/**
 * Finds bugs without a user-defined invariant. It runs calls with an injected fault or a concurrent call, and
 * compares the results with those of the same calls run alone from the same state.
 */
export class StateExplorer {
  readonly #options: StateExplorerOptions;
  readonly #search: SearchContext;
  #activity = 'starting';
  #stopReason: ExplorationStopReason | undefined;

  constructor(options: StateExplorerOptions) {
    const { source, faults, only, shard } = options;
    checkOnly(only, source);

    const isAimedAt = (operation: string): boolean =>
      operation === (only ?? operation) && isInShard(operation, source, shard);
    const sessions = new ExplorationSessionProvider(options, () => {
      options.onActivity(this.#activity, this.#search.sessions.trials);
      return options.isOutOfTime();
    });
    this.#options = options;
    this.#search = {
      source,
      faults,
      sessions,
      comparison: new TrialComparator(options.ignore, mayBeNoise),
      coverage: new ExplorationCoverage(),
      findings: new FindingCollector(options),
      budget: new ExplorationBudget(sessions, source, isAimedAt),
      postponed: [],
      requeued: [],
      isAimedAt,
      isOver: () => this.#isOver(),
      announce: (activity) => {
        this.#activity = activity;
      },
      guard: (history, work) => work().catch((error: unknown) => this.#noteException(error, history)),
    };
  }

  async explore(): Promise<RawExplorationResult> {
    const { source, sessions, coverage, findings } = this.#search;
    try {
      await this.#run();
    } catch (error) {
      if (!(error instanceof OutOfTimeError)) throw error;
      this.#stopReason = 'time';
    } finally {
      await sessions.close();
    }

    const operations = source.operations.filter(({ isPreparation }) => !isPreparation);
    const names = operations.map(({ name }) => name);
    const isComplete = !this.#isOver();
    const untested = this.#untested(isComplete);
    return {
      evidence: findings.reported,
      subjects: [...coverage.subjects],
      reached: names.filter((name) => coverage.hasSucceeded(name)),
      raced: names.filter((name) => coverage.raced.has(name)),
      interrupted: names.filter((name) => coverage.interrupted.has(name)),
      excused: findings.excused,
      unreached: coverage.unreached(operations, isComplete),
      outcomes: coverage.outcomes,
      pairs: coverage.pairs.size,
      points: coverage.points.size,
      trials: sessions.trials,
      isComplete,
      stopReason: this.#stopReason,
      stoppedWhile: this.#activity,
      untested,
      notes: coverage.uncomparedKeysWarning === undefined ? [] : [coverage.uncomparedKeysWarning],
    };
  }

  async #run(): Promise<void> {
    const search = this.#search;
    const { script } = search.source;

    if (!(await this.#watchIdle())) return;
    if (script !== undefined) await searchScript(search, script);
    else await new GeneratedCallSearch(search, this.#options.seed).run();
    await search.findings.reviewNoise();
  }

  #untested(isComplete: boolean): UntestedPart[] {
    const { source, sessions, coverage, findings, budget } = this.#search;
    const isThorough = source.script === undefined && isComplete;

    return [
      ...(isThorough ? sessions.unused : []).map((subject) => ({
        subject,
        cause: `Exploration never used ${subject}.`,
        remedy: "Create what leads to it in the scenario's setup.",
      })),
      ...coverage.untested,
      ...this.#untestedTimers(),
      ...findings.unconfirmed,
      ...[...budget.exhausted].map((subject) => ({
        subject,
        cause: `The budget left out some checks of ${subject}.`,
        remedy: 'Give it the whole budget with --only, or try another seed.',
      })),
    ];
  }

  #untestedTimers(): UntestedPart[] {
    const { coverage, isAimedAt } = this.#search;
    // Most timers of packages, such as that of a connection pool, touch no state.
    const left = [...coverage.timers]
      .filter(({ name, packageName }) => packageName === undefined || coverage.tablesOf(name).size > 0)
      .filter((timer) => isAimedAt(timer.name) && !coverage.exploredTimers.has(timer));
    const [first] = left;
    const isOverBudget = this.#stopReason === 'time' || this.#stopReason === 'work';
    if (first === undefined || !isOverBudget) return [];

    const others = left.length > 1 ? ` and ${left.length - 1} more` : '';
    const cause = `The exploration ended before it had tried ${describeTimer(first)}${others}.`;
    return [{ subject: first.name, cause, remedy: 'Give it more time.' }];
  }

  #isOver(): boolean {
    const { findings, budget } = this.#search;
    if (findings.hasReplayed) this.#stopReason ??= 'finding';
    if (budget.isSpent) this.#stopReason ??= 'work';
    return this.#stopReason !== undefined;
  }

  /** Records what the system does when no call is made. Resolves to false if it never becomes idle. */
  async #watchIdle(): Promise<boolean> {
    const { sessions, comparison, findings } = this.#search;
    const state = new ExploredSystemState(sessions, comparison, []);
    const { tables } = await sessions.stateAfter([]);
    const run = must(sessions.run, 'a running system');
    checkIgnored(this.#options.ignore, Object.keys(tables), [...run.externals.keys()]);

    const idle = await state.serial(limits.idleMs);
    sessions.timing.noteIdle(idle);
    comparison.usage.learnIdle(idle);
    comparison.prepare({
      idColumns: run.stores.flatMap(({ idColumns = [] }) => idColumns),
      instances: run.plan.programs
        .filter(({ instance, service }) => instance !== service)
        .flatMap(({ instance, port }) => [instance, `:${port}`]),
    });
    comparison.drift.learn(idle, (value) => parseTimestamp(value) !== undefined);

    const rests = async (from: ExploredSystemState) =>
      unfinishedWorkViolation({
        found: await from.serial(limits.idleMs),
        calls: [],
        interference: noInterference,
      });
    await findings.run(rests, state);
    return idle.unfinished.length === 0 || findings.confirmed.size === 0;
  }

  /** Records an uncaught exception in a service, which stops the simulated system and so ends the walk. */
  async #noteException(error: unknown, history: readonly ExecutedCall[]): Promise<void> {
    const { sessions, coverage, findings } = this.#search;
    const { run } = sessions;
    const isFromService = await sessions.close().then(
      () => false,
      (failure: unknown) => failure === error,
    );
    const call = run?.lastCall;
    if (run === undefined || call === undefined || !isFromService || isFatalSimulationError(error))
      throw error;

    const { name } = call.operation;
    coverage.fatal.add(name);
    findings.add({
      kind: 'unjudged',
      ...findingIdentityOf({ subject: name, check: 'exception' }, []),
      title: `A process ended after \`${name}\`: ${describeError(error)}`,
      history: history.map((step) => describeCall(step.call)),
      earlierOperations: history.map((step) => step.call.operation.name),
      calls: [describeCall(call)],
      found: [],
      allowed: [],
      story: run.world.story,
    });
  }
}

function checkOnly(only: string | undefined, { operations }: SimulatedCallSource): void {
  const names = operations.filter(({ isPreparation }) => !isPreparation).map(({ name }) => name);
  if (only === undefined || names.includes(only)) return;

  const text = `There is no operation ${only}. The operations are: ${names.join(', ')}.`;
  throw new HoldfastError('invalid_argument', text);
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
