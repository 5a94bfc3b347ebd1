import type { Topology } from '../../operations/topology/index.ts';
import { commandError } from '../invocation.ts';
import { listenHostOf } from './network.ts';
import { loopback } from './options.ts';

/** What `up --lab` sets for every process. */
export const labVariables = { HOLDFAST_LAB: 'on', AUTH: 'lab', TRIP_AFTER_FAILURES: '1' } as const;

export const labWarning =
  'Warning: with --lab, any program on this machine can read and change data without a key or token.';

/** Throws unless the topology is for this machine alone. */
export function checkLabTopology({ production, processes, network }: Topology): void {
  if (production) throw commandError('A production topology refuses --lab: start it without.');

  const exposed = processes.map((spec) => listenHostOf(spec, network)).find((host) => host !== loopback);
  if (exposed !== undefined) {
    throw commandError(`--lab listens on ${loopback} only: take the host ${exposed} out of the config.`);
  }
}
