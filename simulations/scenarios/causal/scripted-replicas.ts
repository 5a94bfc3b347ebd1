import type { openCausalStore } from 'holdfast/causal-store';
import type { Simulation } from 'holdfast/simulator';
import { ReplicasChecker } from '../../../src/verification/checkers/index.ts';
import { causalReplicaPort, SimulatedCausalReplica } from './replica.ts';

/** Starts replicas that each have all of these names in their view, for a scenario that follows a script. */
export function startReplicas(
  simulation: Simulation,
  open: typeof openCausalStore,
  names: readonly string[],
  onCollected: (collector: SimulatedCausalReplica) => void = () => {},
): SimulatedCausalReplica[] {
  const list = names.map((name) => `${name}:${causalReplicaPort}`);
  const checker = new ReplicasChecker();
  const shared = { simulation, list, checker, open, buffers: undefined, hasSlowDisk: false };
  return names.map((name) => {
    const replica: SimulatedCausalReplica = new SimulatedCausalReplica({
      ...shared,
      machine: simulation.host(name),
      onWrite: () => {},
      onCollected: () => onCollected(replica),
    });
    return replica;
  });
}

export function numberedNames(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

/** Writes a key, with the replica's name as its value. */
export function writeAt({ store, name }: SimulatedCausalReplica, key: string): void {
  store?.put({ key, value: JSON.stringify(name), token: '' }, () => {});
}

export function holds({ store }: SimulatedCausalReplica, key: string): boolean {
  return store?.replica.ledger.state.table.get(key)?.value !== undefined;
}
