import type { UpstreamDriver } from '../../../src/network/calls/index.ts';
import { loadMutant } from '../../load-mutant.ts';
import type { UpstreamCallMutant } from './mutants.ts';

const calls = { folder: 'network/calls', entry: 'driver/upstream.ts' } as const;

/** Loads a copy of the service client's driver and state machine with one planted bug. */
export function loadMutatedUpstreamDriver(mutant: UpstreamCallMutant): typeof UpstreamDriver {
  return (loadMutant(calls, mutant) as { UpstreamDriver: typeof UpstreamDriver }).UpstreamDriver;
}
