import type { Breakage } from '../../foundation/host/index.ts';
import type { Topology } from '../../operations/topology/index.ts';
import type { CommandInvocation } from '../invocation.ts';

/**
 * The address on which everything listens unless the config names a `host`, and at which `up` reaches its
 * processes.
 */
export const loopback = '127.0.0.1';

export interface UpCommandOptions
  extends Pick<CommandInvocation, 'config' | 'dataFolder' | 'environment' | 'out'> {
  readonly topology: Topology;
  /** Whether fresh systems get demo data. */
  readonly demo: boolean;
  /** `--watch`: services are restarted when their files change. */
  readonly watch?: boolean | undefined;
  /** The systems named on the command line. */
  readonly systems?: readonly string[] | undefined;
  /** `--inspect`: the service or instance to debug. */
  readonly inspect?: string | undefined;
  /** `--verbose`: routine log lines are shown during the start and the stop too. */
  readonly verbose?: boolean | undefined;
  /** `--quiet`: the start is summarized, and routine log lines are never shown. */
  readonly quiet?: boolean | undefined;
  /** `--show-logs`: the services whose routine log lines are shown despite `quiet`. */
  readonly shownServices?: readonly string[] | undefined;
  /** `--lab`: clients of the original specifications need no key or token. */
  readonly lab?: boolean | undefined;
  /** `--engines`: PostgreSQL and Redis are started for the services that refer to them. */
  readonly engines?: boolean | undefined;
  readonly configFile: string;
  /** `--break`: the deliberate bug to enable in the services. */
  readonly broken?: Breakage | undefined;
}

/** Explains why drills and `--break` may not inject faults here. Returns undefined if they may. */
export function whyFaultsAreDisabled({ topology, environment }: UpCommandOptions): string | undefined {
  if (topology.production) return 'This is a production topology: nothing is broken here on purpose.';
  if (topology.faults ?? environment.HOLDFAST_FAULTS !== 'off') return undefined;
  return 'Faults are off here: take `faults: false` out of the config, or unset HOLDFAST_FAULTS.';
}
