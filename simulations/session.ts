import { availableParallelism } from 'node:os';
import { describeFailure, runScenario, type Scenario } from 'holdfast/simulator';
import { simulatorLimits } from '../src/verification/simulator/index.ts';
import {
  defaultSeedCount,
  type PlantedBugScenario,
  plantedBugScenarios,
  plantedBugSeedsMax,
  plantedBugSuiteName,
  simulationScenarios,
} from './catalog.ts';
import type { SimulationCliOptions } from './options.ts';
import { hasReachedStatedLimit } from './stated-limit.ts';
import { runBatch, sweep } from './sweep.ts';
import { compareHashes, recordHashes } from './trace-hashes.ts';
import { TracePrinter } from './trace-printer.ts';

/** The first seeds run twice: equal seeds must give equal traces. */
const seedsTwice = 3;

export interface SimulationSuiteRun {
  readonly options: SimulationCliOptions;
  readonly regressions: ReadonlyMap<string, readonly number[]>;
  /** The planted bugs that are to be found; all by default. */
  readonly planted?: readonly PlantedBugScenario[] | undefined;
  readonly print: (line: string) => void;
}

/** Runs the selected scenarios, and prints a line for each. */
export async function runSelectedScenarios(session: SimulationSuiteRun): Promise<{
  readonly passed: number;
  readonly failed: number;
}> {
  const { scenario: name } = session.options;
  const chosen = simulationScenarios.filter((scenario) => name === undefined || scenario.name === name);
  const planted = plantedBugScenarios.filter(({ scenario }) => scenario.name === name);
  const results: boolean[] = [];
  for (const scenario of [...chosen, ...planted.map((each) => each.scenario)]) {
    results.push(await runOne(session, scenario));
  }

  const { seed: oneSeed, quick } = session.options;
  const wantsCanaries =
    name === plantedBugSuiteName || (name === undefined && oneSeed === undefined && !quick);
  if (wantsCanaries) results.push(runCanaries(session));
  const passed = results.filter((ok) => ok).length;
  return { passed, failed: results.length - passed };
}

function runOne(session: SimulationSuiteRun, scenario: Scenario): boolean | Promise<boolean> {
  const { seed } = session.options;
  return seed === undefined ? runMany(session, scenario) : replay(session, scenario, seed);
}

/** Runs one seed while printing its trace, and then again silently. */
function replay({ print }: SimulationSuiteRun, scenario: Scenario, seed: number): boolean {
  const printer = new TracePrinter(scenario, print);
  const whole = { transcriptLines: simulatorLimits.transcriptLinesMax };
  const first = runScenario(printer.scenario, seed, whole);
  printer.tell();
  const second = runScenario(scenario, seed, whole);
  const isAtLimit = hasReachedStatedLimit(first);
  if (!first.ok) print(isAtLimit ? first.message : describeFailure({ ...first, transcript: [] }));

  const same = first.traceHash === second.traceHash;
  const twice = same ? 'twice the same' : `but ${second.traceHash} the second time: not deterministic`;
  const ok = (first.ok || isAtLimit) && same;
  const length = `${first.events} events, ${(first.virtualMs / 1000).toFixed(3)} s`;
  print(`${scenario.name}: seed ${seed}, ${length}, trace ${first.traceHash}, ${twice}: ${verdict(ok)}`);
  return ok;
}

async function runMany(
  { options, regressions, print }: SimulationSuiteRun,
  scenario: Scenario,
): Promise<boolean> {
  const { firstSeed = 1, workers = availableParallelism(), trace, recordTo, compareWith } = options;
  const keepGoing = options.keepGoing ?? recordTo !== undefined;
  const seeds = options.seeds ?? defaultSeedCount(scenario);
  const startedMs = performance.now();

  const known = (regressions.get(scenario.name) ?? []).map((seed) =>
    runBatch(scenario, { firstSeed: seed, seeds: 1, twiceBelow: seed + 1, keepGoing, trace }, print),
  );
  const range = { firstSeed, seeds, twiceBelow: firstSeed + seedsTwice, keepGoing, trace };
  const swept = await sweep(scenario, range, workers, print);

  const all = [...known, swept];
  const failedSeeds = all.flatMap((totals) => totals.failedSeeds);
  if (failedSeeds.length > 0) print(`  ${scenario.name}: failed seeds: ${failedSeeds.join(' ')}`);
  if (swept.runsAtLimit > 0)
    print(`  ${scenario.name}: runs that ended at a stated limit: ${swept.runsAtLimit}`);

  if (recordTo !== undefined) recordHashes(recordTo, scenario.name, swept.hashes);
  const isUnchanged =
    compareWith === undefined || compareHashes(compareWith, scenario.name, swept.hashes, print);
  const ok = failedSeeds.length === 0 && isUnchanged;

  const events = all.reduce((sum, totals) => sum + totals.events, 0);
  const perS = Math.round((events / (performance.now() - startedMs)) * 1000);
  const runs = `${known.length > 0 ? `${known.length} regressions and ` : ''}${swept.runs} seeds`;
  const from = firstSeed === 1 ? '' : ` from ${firstSeed}`;
  print(`${scenario.name}: ${runs}${from}, ${events} events, ${perS} events/s: ${verdict(ok)}`);
  return ok;
}

function runCanaries(session: SimulationSuiteRun): boolean {
  const { planted = plantedBugScenarios, print } = session;
  const lost = planted.filter((canary) => !findCanary(canary, seedsFor(canary, session), print));
  const found = planted.length - lost.length;
  print(
    `${plantedBugSuiteName}: ${found} of ${planted.length} planted bugs found: ${verdict(lost.length === 0)}`,
  );
  return lost.length === 0;
}

/**
 * Yields the seeds to try. Seeds that found the bug before come first, or last if the run was started with
 * the name `canaries`.
 */
function* seedsFor(
  { scenario: { name } }: PlantedBugScenario,
  { options, regressions }: SimulationSuiteRun,
): Generator<number> {
  const known = regressions.get(name) ?? [];
  const searchesFirst = options.scenario === plantedBugSuiteName;

  if (!searchesFirst) yield* known;
  for (let seed = 1; seed <= plantedBugSeedsMax; seed++) yield seed;
  if (searchesFirst) yield* known;
}

/** Returns the seed that finds a planted bug, and its failure. Failures with other messages do not count. */
function findCanary(
  { scenario, bug, foundBy = '' }: PlantedBugScenario,
  seeds: Iterable<number>,
  print: (line: string) => void,
): boolean {
  const others: string[] = [];
  for (const seed of seeds) {
    const result = runScenario(scenario, seed, { transcriptLines: 0 });
    if (result.ok) continue;
    if (result.message.includes(foundBy)) {
      print(`  ${scenario.name}: found with seed ${seed}: ${result.message}`);
      return true;
    }
    others.push(`${seed}: ${result.message}`);
  }
  print(`  ${scenario.name}: NOT FOUND in ${plantedBugSeedsMax} seeds: ${bug}`);
  const [other] = others;
  if (other !== undefined)
    print(`  ${scenario.name}: ${others.length} seeds fail, none with "${foundBy}", as with seed ${other}`);
  return false;
}

const verdict = (ok: boolean): string => (ok ? 'passed' : 'FAILED');
