import {
  describeFailure,
  type RunResult,
  runScenario,
  runSeeds,
  type Scenario,
  simulatorLimits,
} from 'holdfast/simulator';
import {
  defaultSeedCount,
  type PlantedBugScenario,
  plantedBugScenarios,
  plantedBugSeedsMax,
  plantedBugSuiteName,
  simulationScenarios,
} from './catalog.ts';
import type { SimulationCliOptions } from './options.ts';
import { TracePrinter } from './trace-printer.ts';

/** The number of trace lines printed for a failure. */
const transcriptLines = 40;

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
export function runSelectedScenarios(session: SimulationSuiteRun): {
  readonly passed: number;
  readonly failed: number;
} {
  const { scenario: name } = session.options;
  const chosen = simulationScenarios.filter((scenario) => name === undefined || scenario.name === name);
  const planted = plantedBugScenarios.filter(({ scenario }) => scenario.name === name);
  const results = [...chosen, ...planted.map(({ scenario }) => scenario)].map((scenario) =>
    runOne(session, scenario),
  );
  const { seed: oneSeed, quick } = session.options;
  const wantsCanaries =
    name === plantedBugSuiteName || (name === undefined && oneSeed === undefined && !quick);
  if (wantsCanaries) results.push(runCanaries(session));
  const passed = results.filter((ok) => ok).length;
  return { passed, failed: results.length - passed };
}

function runOne(session: SimulationSuiteRun, scenario: Scenario): boolean {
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
  if (!first.ok) print(describeFailure({ ...first, transcript: [] }));
  const same = first.traceHash === second.traceHash;
  const twice = same ? 'twice the same' : `but ${second.traceHash} the second time: not deterministic`;
  const ok = first.ok && same;
  const length = `${first.events} events, ${(first.virtualMs / 1000).toFixed(3)} s`;
  print(`${scenario.name}: seed ${seed}, ${length}, trace ${first.traceHash}, ${twice}: ${verdict(ok)}`);
  return ok;
}

function runMany({ options, regressions, print }: SimulationSuiteRun, scenario: Scenario): boolean {
  const startedMs = performance.now();
  const printer = options.trace ? new TracePrinter(scenario, print) : undefined;
  const known = regressions.get(scenario.name) ?? [];
  let events = 0;
  const failed: RunResult[] = [];
  const onRun = (result: RunResult): void => {
    events += result.events;
    printer?.tell();
    if (result.ok) return;
    failed.push(result);
    print(describeFailure(printer === undefined ? result : { ...result, transcript: [] }));
  };
  const run = (firstSeed: number, seeds: number, twice: boolean): void => {
    if (seeds < 1) return;
    const kept = printer === undefined ? transcriptLines : simulatorLimits.transcriptLinesMax;
    runSeeds(printer?.scenario ?? scenario, { firstSeed, seeds, twice, transcriptLines: kept, onRun });
  };
  for (const seed of known) run(seed, 1, true);
  const seeds = options.seeds ?? defaultSeedCount(scenario);
  run(1, Math.min(seedsTwice, seeds), true);
  if (failed.length === 0) run(seedsTwice + 1, seeds - seedsTwice, false);
  const ok = failed.length === 0;
  const runs = `${known.length > 0 ? `${known.length} regressions and ` : ''}${seeds} seeds`;
  const perS = Math.round((events / (performance.now() - startedMs)) * 1000);
  print(`${scenario.name}: ${runs}, ${events} events, ${perS} events/s: ${verdict(ok)}`);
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
 * Yields the seeds to try. Seeds that found the bug before come first, unless the run was started with the
 * name `canaries`.
 */
function* seedsFor(
  { scenario: { name } }: PlantedBugScenario,
  { options, regressions }: SimulationSuiteRun,
): Generator<number> {
  if (options.scenario !== plantedBugSuiteName) yield* regressions.get(name) ?? [];
  for (let seed = 1; seed <= plantedBugSeedsMax; seed++) yield seed;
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
