import type { openCausalStore } from 'holdfast/causal-store';
import type { Scenario, Simulation, Subject } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { ReplicasChecker } from '../../../src/verification/checkers/index.ts';
import { calm } from '../../../src/verification/simulator/index.ts';
import { type CausalStoreMutant, causalStoreLoader } from './mutants.ts';
import type { SimulatedCausalReplica } from './replica.ts';
import { numberedNames, startReplicas, writeAt } from './scripted-replicas.ts';

const key = 'contested';
const partitionMsMax = 5_000;

/**
 * A removed replica writes a key, which the members then delete. It returns through the first member that has
 * collected the tombstone, while the others may still hold it. All must end with the same state. Random
 * faults reach this moment only once in thousands of runs.
 */
export function causalMergeScenario(mutant?: CausalStoreMutant): Scenario {
  const load = causalStoreLoader(mutant);
  return {
    name: mutant === undefined ? 'causal-merge' : `causal-${mutant.name}`,
    summary: 'a removed replica of the causal store returns while a tombstone is being collected',
    faults: () => {
      load();
      return calm;
    },
    safetyMs: 30_000,
    run: (simulation) => playMerge(simulation, load()),
  };
}

function playMerge(simulation: Simulation, open: typeof openCausalStore): Subject {
  const { prng } = simulation;
  const names = numberedNames('r', 3 + prng.below(2));
  let hasReturned = false;

  const replicas = startReplicas(simulation, open, names, (collector) => {
    if (hasReturned) return;
    hasReturned = true;
    simulation.after(0, () => returnThrough(collector));
  });
  const outsider = must(replicas[0], 'the removed replica');
  const member = must(replicas[1], 'a member');

  function returnThrough(collector: SimulatedCausalReplica): void {
    const side = [collector.name, outsider.name];
    const others = names.filter((name) => !side.includes(name));
    const partition = simulation.partition(side, others);
    simulation.after(prng.below(partitionMsMax), () => partition.mend());
    collector.store?.changeView(outsider.address, true, () => {});
  }

  simulation.after(2_000, () => writeAt(member, key));
  simulation.after(3_000, () => member.store?.changeView(outsider.address, false, () => {}));
  simulation.after(4_000, () => writeAt(outsider, key));
  simulation.after(5_000, () => member.store?.delete({ key, token: '' }, () => {}));

  return {
    unsettled: () => {
      const vectors = replicas.map(({ store }) =>
        Object.entries(store?.vector() ?? {})
          .sort()
          .join(),
      );
      return hasReturned && new Set(vectors).size === 1 ? undefined : 'the vectors differ';
    },
    verdict: () => {
      const checker = new ReplicasChecker();
      checker.look(replicas.flatMap((replica) => replica.state() ?? []));
      return checker.problem;
    },
  };
}
