import type { Simulation } from 'holdfast/simulator';
import { restartReplica } from './group-replica.ts';
import type { SimulatedRaftReplica } from './replica.ts';

const checkEveryMs = 500;

/**
 * Once an entry is applied, restarts all replicas with other ids, and some seconds later with their own. A
 * shift of 1 gives most of them the id that another had. They must not begin a new log meanwhile.
 */
export function renumberForAWhile(
  simulation: Simulation,
  replicas: readonly SimulatedRaftReplica[],
  isLoaded: () => boolean,
): void {
  const { prng } = simulation;
  const shiftIds = (idShift: number): void => {
    for (const replica of replicas) {
      replica.idShift = idShift;
      restartReplica(replica);
    }
  };

  const strike = (): void => {
    if (!isLoaded()) return;
    if (replicas.every(({ texts }) => texts.length === 0)) {
      simulation.after(checkEveryMs, strike);
      return;
    }

    shiftIds(prng.chance(0.5) ? 1 : replicas.length);
    simulation.after(2_000 + prng.below(6_000), () => shiftIds(0));
  };
  simulation.after(prng.below(5_000), strike);
}
