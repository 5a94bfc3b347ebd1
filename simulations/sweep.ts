import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { describeFailure, type RunResult, runSeeds, type Scenario } from 'holdfast/simulator';
import { simulatorLimits } from '../src/verification/simulator/index.ts';
import { hasReachedStatedLimit } from './stated-limit.ts';
import type { SeedHash } from './trace-hashes.ts';
import { TracePrinter } from './trace-printer.ts';

/** The number of trace lines printed for a failure. */
const transcriptLines = 40;

const batchSeedsMax = 25;
const progressEverySeeds = 1_000;

/** A run allocates many short-lived objects, and a larger young generation collects them less often. */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

export interface SeedRange {
  readonly firstSeed: number;
  readonly seeds: number;
  /** Seeds below this one run twice: equal seeds must give equal traces. */
  readonly twiceBelow: number;
  readonly keepGoing: boolean;
  readonly trace: boolean;
}

export interface SweepTotals {
  runs: number;
  events: number;
  runsAtLimit: number;
  readonly failedSeeds: number[];
  readonly hashes: SeedHash[];
}

/** A worker's response to a `SeedRange`. */
export interface BatchResponse {
  readonly totals: SweepTotals;
  readonly lines: readonly string[];
}

type Print = (line: string) => void;

/** Runs a range of seeds in this thread, and prints the failures. */
export function runBatch(scenario: Scenario, range: SeedRange, print: Print): SweepTotals {
  const totals: SweepTotals = { runs: 0, events: 0, runsAtLimit: 0, failedSeeds: [], hashes: [] };
  const printer = range.trace ? new TracePrinter(scenario, print) : undefined;
  const onRun = (result: RunResult): void => {
    totals.runs++;
    totals.events += result.events;
    totals.hashes.push({ seed: result.seed, traceHash: result.traceHash });
    printer?.tell();
    if (result.ok) return;
    if (hasReachedStatedLimit(result)) {
      totals.runsAtLimit++;
      return;
    }
    totals.failedSeeds.push(result.seed);
    print(describeFailure(range.trace ? { ...result, transcript: [] } : result));
  };

  for (let seed = range.firstSeed; seed < range.firstSeed + range.seeds; seed++) {
    runSeeds(printer?.scenario ?? scenario, {
      firstSeed: seed,
      seeds: 1,
      twice: seed < range.twiceBelow,
      transcriptLines: range.trace ? simulatorLimits.transcriptLinesMax : transcriptLines,
      onRun,
    });
    if (totals.failedSeeds.length > 0 && !range.keepGoing) break;
  }
  return totals;
}

/** Runs a range of seeds in batches, on up to `workersMax` threads. */
export async function sweep(
  scenario: Scenario,
  range: SeedRange,
  workersMax: number,
  print: Print,
): Promise<SweepTotals> {
  if (range.trace || range.seeds <= batchSeedsMax) return runBatch(scenario, range, print);

  const totals: SweepTotals = { runs: 0, events: 0, runsAtLimit: 0, failedSeeds: [], hashes: [] };
  const endSeed = range.firstSeed + range.seeds;
  let nextSeed = range.firstSeed;

  const add = ({ totals: batch, lines }: BatchResponse): void => {
    for (const line of lines) print(line);
    totals.runs += batch.runs;
    totals.events += batch.events;
    totals.runsAtLimit += batch.runsAtLimit;
    totals.failedSeeds.push(...batch.failedSeeds);
    totals.hashes.push(...batch.hashes);
    if (totals.runs % progressEverySeeds === 0 && totals.runs < range.seeds) {
      print(
        `  ${scenario.name}: ${totals.runs} of ${range.seeds} seeds, ${totals.failedSeeds.length} failed`,
      );
    }
  };

  const work = async (): Promise<void> => {
    const options = { workerData: scenario.name, resourceLimits };
    const worker = new Worker(new URL('./sweep-worker.ts', import.meta.url), options);
    while (nextSeed < endSeed && (range.keepGoing || totals.failedSeeds.length === 0)) {
      const seeds = Math.min(batchSeedsMax, endSeed - nextSeed);
      worker.postMessage({ ...range, firstSeed: nextSeed, seeds } satisfies SeedRange);
      nextSeed += seeds;
      const [response] = await once(worker, 'message');
      add(response as BatchResponse);
    }
    await worker.terminate();
  };

  const workers = Math.min(workersMax, Math.ceil(range.seeds / batchSeedsMax));
  await Promise.all(Array.from({ length: workers }, work));
  totals.failedSeeds.sort((one, other) => one - other);
  totals.hashes.sort((one, other) => one.seed - other.seed);
  return totals;
}
