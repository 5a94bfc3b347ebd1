import type { SeedResult } from '../../verification/simulate/index.ts';

/** What a worker simulates. It is the worker's first message. */
export interface Task {
  readonly configFile: string;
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

/** The parent responds to every report except a failure with the next seed, or null if none is left. */
export type Report =
  | { readonly type: 'ready' }
  | { readonly type: 'passed'; readonly result: SeedResult }
  | { readonly type: 'failed'; readonly text: string; readonly isServerFull: boolean };
