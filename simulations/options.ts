import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import {
  defaultSeedCount,
  plantedBugScenarios,
  plantedBugSuiteName,
  scenarioNamed,
  simulationScenarios,
} from './catalog.ts';
import { type HashRecording, readHashRecording } from './trace-hashes.ts';

export interface SimulationCliOptions {
  /** What to run: scenario names, the name of one planted bug, or `canaries` for all planted bugs. */
  readonly scenario: string | undefined;
  /** A single seed to run, with its full trace. */
  readonly seed: number | undefined;
  /** The number of seeds per scenario. If undefined, each scenario uses its default. */
  readonly seeds: number | undefined;
  /** 1 by default. */
  readonly firstSeed?: number | undefined;
  /** Whether a scenario runs its remaining seeds after a failure. */
  readonly keepGoing?: boolean | undefined;
  /** The number of threads; one for each core by default. */
  readonly workers?: number | undefined;
  /** Whether to print the full trace of every run. */
  readonly trace: boolean;
  /** Leaves out the search for the planted bugs. */
  readonly quick?: boolean | undefined;
  /** A new file for the trace hash of each seed. */
  readonly recordTo?: string | undefined;
  /** The trace hashes that the seeds must have. */
  readonly compareWith?: HashRecording | undefined;
}

/** Parses the command line into options, or into a text to print instead of running. */
export function parseSimulationCliOptions(
  args: readonly string[],
):
  | { readonly ok: true; readonly options: SimulationCliOptions }
  | { readonly ok: false; readonly text: string } {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        scenario: { type: 'string' },
        seed: { type: 'string' },
        seeds: { type: 'string' },
        'first-seed': { type: 'string' },
        'keep-going': { type: 'boolean' },
        workers: { type: 'string' },
        trace: { type: 'boolean', default: false },
        quick: { type: 'boolean' },
        record: { type: 'string' },
        compare: { type: 'string' },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
    if (values.help) return { ok: false, text: simulationHelpText() };
    const options = {
      scenario: readScenario(values.scenario),
      seed: readNumber('--seed', values.seed, 0),
      seeds: readNumber('--seeds', values.seeds, 1),
      firstSeed: readNumber('--first-seed', values['first-seed'], 0),
      keepGoing: values['keep-going'],
      workers: readNumber('--workers', values.workers, 1),
      trace: values.trace,
      quick: values.quick,
      recordTo: values.record,
      compareWith: values.compare === undefined ? undefined : readHashRecording(values.compare),
    };
    checkSeedRange(options);
    checkHashOptions(options);
    return { ok: true, options };
  } catch (error) {
    return { ok: false, text: `${(error as Error).message}\n\n${simulationHelpText()}` };
  }
}

function readScenario(name: string | undefined): string | undefined {
  if (name === undefined || name === plantedBugSuiteName || scenarioNamed(name) !== undefined) return name;
  throw new Error(`There is no scenario "${name}".`);
}

function checkSeedRange({ seed, seeds, firstSeed }: SimulationCliOptions): void {
  if (firstSeed === undefined) return;
  if (seed !== undefined) throw new Error('Give --seed for one run or --first-seed for many, not both.');

  const count = seeds ?? Math.max(...simulationScenarios.map(defaultSeedCount));
  if (firstSeed + count <= 2 ** 32) return;
  throw new Error(
    `${count} seeds from ${firstSeed} go beyond ${2 ** 32 - 1}. Choose a lower --first-seed.`,
  );
}

function checkHashOptions({ scenario, seed, recordTo, compareWith }: SimulationCliOptions): void {
  if (recordTo === undefined && compareWith === undefined) return;
  if (seed !== undefined || scenario === plantedBugSuiteName) {
    throw new Error('--record and --compare take a range of seeds. Give --seeds and --first-seed.');
  }

  if (recordTo === undefined) return;
  if (existsSync(recordTo)) throw new Error(`${recordTo} exists. Delete it, or record to another file.`);
  if (!existsSync(dirname(recordTo))) throw new Error(`Create the folder ${dirname(recordTo)} first.`);
}

function readNumber(option: string, text: string | undefined, least: number): number | undefined {
  if (text === undefined) return undefined;
  const number = Number(text);
  if (/^\d{1,10}$/.test(text) && number >= least && number < 2 ** 32) return number;
  throw new Error(`${option} takes a whole number from ${least} to ${2 ** 32 - 1}, not "${text}".`);
}

export function simulationHelpText(): string {
  const seedsOfEach = simulationScenarios
    .map((each) => `${each.name} ${defaultSeedCount(each)}`)
    .join(', ');
  const nameWidth = Math.max(...plantedBugScenarios.map(({ scenario }) => scenario.name.length));
  const line = (name: string, text: string): string => `  ${name.padEnd(nameWidth)} ${text}`;
  return [
    'npm run sim -- [options]',
    '',
    line('--scenario=NAME', 'only this one'),
    line('--seeds=N', `so many runs of each (${seedsOfEach})`),
    line('--first-seed=N', 'the seed that they start from (1)'),
    line('--keep-going', 'run the remaining seeds after a failure'),
    line('--workers=N', 'so many threads (one for each core)'),
    line('--seed=N', 'one run with its whole story, twice: the traces must be equal'),
    line('--trace', 'the whole story of every run'),
    line('--quick', 'without the search for the planted bugs'),
    line('--record=FILE', 'write the trace hash of each seed to a new file, also after a failure'),
    line('--compare=FILE', 'fail unless each seed has the trace hash that is recorded there'),
    '',
    'Scenarios:',
    ...simulationScenarios.map(({ name, summary }) => line(name, summary)),
    line(plantedBugSuiteName, 'every planted bug below must be found'),
    '',
    'Planted bugs, each a scenario that must fail:',
    ...plantedBugScenarios.map(({ scenario, bug }) => line(scenario.name, bug)),
  ].join('\n');
}
