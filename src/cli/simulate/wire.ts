import type { ProgramOptions } from '../../operations/scenario/index.ts';
import type { Exploration, PassingSeedResult } from '../../verification/simulate/index.ts';

/** What a worker simulates. It is the worker's first message. */
export interface SimulationWorkerTask {
  readonly folder: string;
  /** A task has either a config or a program. */
  readonly configFile: string | undefined;
  /** In a simulated rollout, the config of the old release, with which each run starts. */
  readonly olderConfig?: string | undefined;
  readonly program?: ProgramOptions | undefined;
  readonly systems: readonly string[] | undefined;
  /** The scenario is a file or that of a system. With neither, it is generated. */
  readonly file?: string | undefined;
  readonly system?: string | undefined;
  /** Generated calls take the place of the scenario's workload and invariant. */
  readonly isGenerated: boolean;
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
  /** When to stop, by `Date.now()`. */
  readonly endMs: number;
}

/** The parent's response to a worker's report: to explore, to run a seed, or null to end. */
export type SimulationWorkerInstruction = ExploreScenarioInstruction | number | null;

/** Sent at any time, it ends an exploration early. */
export const stopExplorationMessage = 'stop';

export type SimulationWorkerReport =
  | { readonly type: 'ready'; readonly warning?: string | undefined }
  | { readonly type: 'explored'; readonly exploration: Exploration | undefined }
  | { readonly type: 'passed'; readonly result: PassingSeedResult }
  | { readonly type: 'failed'; readonly text: string; readonly isServerFull: boolean };
