import type { ProgramOptions } from '../../operations/scenario/index.ts';
import type {
  AcceptList,
  Exploration,
  ExplorationShard,
  PassingSeedResult,
} from '../../verification/simulate/index.ts';

/** What a worker simulates. It is the worker's first message. */
export interface SimulationWorkerTask {
  readonly folder: string;
  /** Without a config, the programs are `program` and those of the scenario. */
  readonly configFile: string | undefined;
  /** In a simulated rollout, the config of the old release, with which each run starts. */
  readonly olderConfig?: string | undefined;
  readonly program?: Partial<ProgramOptions> | undefined;
  /** The entries of `--accept`, and the reason with which `--update` accepts further findings. */
  readonly accept?: AcceptList;
  readonly acceptAs?: string | undefined;
  /** Whether the workers run programs that know nothing of Holdfast, and so are confined. */
  readonly hasPrograms: boolean;
  readonly systems: readonly string[] | undefined;
  /** The scenario is a file or that of a system. With neither, it is generated. */
  readonly file?: string | undefined;
  readonly system?: string | undefined;
  /** Generated calls take the place of the scenario's workload and invariant. */
  readonly isGenerated: boolean;
  /** The operations that an exploration has already left out, because they cannot be simulated. */
  readonly unsimulated?: readonly string[];
  readonly postgres: string | undefined;
  /** The deliberate bug to enable in the services. */
  readonly bug: string | undefined;
  readonly reportFolder: string;
  /** The command that replays a seed, without `--seed`. */
  readonly command: string;
}

/**
 * Asks a worker to explore the scenario systematically, if the scenario or the options request exploration.
 */
export interface ExploreScenarioInstruction {
  readonly seed: number;
  readonly explore: boolean | undefined;
  readonly replay: string | undefined;
  readonly only: string | undefined;
  readonly shard: ExplorationShard;
  /** When to stop, by `Date.now()`. */
  readonly endMs: number;
}

/** The parent's response to a worker's report: to explore, to run a seed, or null to end. */
export type SimulationWorkerInstruction = ExploreScenarioInstruction | number | null;

/** Sent at any time, it ends an exploration or the first start early. */
export const stopExplorationMessage = 'stop';

/** What a worker tells of a running exploration. Unlike a report, it gets no response. */
export type ExplorationNews =
  | { readonly type: 'finding'; readonly line: string; readonly rank: number }
  | { readonly type: 'activity'; readonly activity: string; readonly trials: number };

/** A worker's first report, with what it has learned by starting the system. */
export interface SimulationWorkerReadiness {
  readonly type: 'ready';
  readonly warning?: string | undefined;
  readonly usualSeeds: number;
  readonly shardsMax: number;
  readonly needsPostgres: boolean;
  readonly memoryBytes: number;
}

export type SimulationWorkerReport =
  | SimulationWorkerReadiness
  | { readonly type: 'explored'; readonly exploration: Exploration | undefined }
  | { readonly type: 'passed'; readonly result: PassingSeedResult }
  | { readonly type: 'failed'; readonly text: string; readonly isServerFull: boolean };
