import type { openCausalStore } from 'holdfast/causal-store';
import type { Scenario, Simulation, Subject } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { calm } from '../../../src/verification/simulator/index.ts';
import { type CausalStoreMutant, causalStoreLoader } from './mutants.ts';
import { holds, numberedNames, startReplicas, writeAt } from './scripted-replicas.ts';

const clockErrorMsMax = 3_600_000;
const linkDelayMsMax = 2_000;

/**
 * Removes some running replicas and then a stopped one, which restarts and meets its peers in a random order.
 * It must become a member again, whatever the clocks say, and the others that were removed must stay out.
 */
export function causalRestartScenario(mutant?: CausalStoreMutant): Scenario {
  const load = causalStoreLoader(mutant);
  return {
    name: mutant === undefined ? 'causal-restart' : `causal-${mutant.name}`,
    summary: 'a removed replica of the causal store restarts, while the clocks disagree',
    faults: () => {
      load();
      return calm;
    },
    safetyMs: 15_000,
    run: (simulation) => playRestart(simulation, load()),
  };
}

function playRestart(simulation: Simulation, open: typeof openCausalStore): Subject {
  const { prng } = simulation;
  const replicas = startReplicas(simulation, open, numberedNames('r', 3 + prng.below(3)));
  const remover = must(replicas[0], 'the remover');
  const restarted = must(replicas[1], 'the replica that restarts');
  const outsiders = replicas.slice(2).filter(() => prng.chance(0.6));
  const remove = (address: string): void => remover.store?.changeView(address, false, () => {});

  simulation.after(2_000, () => {
    for (const { machine } of replicas) machine.jumpClock(prng.below(clockErrorMsMax));
    restarted.machine.crash('process');
  });
  simulation.after(3_000, () => {
    for (const { address } of outsiders) remove(address);
  });
  simulation.after(5_000, () => remove(restarted.address));
  simulation.after(9_000, () => {
    for (const { name } of replicas.filter((replica) => replica !== restarted)) {
      const partition = simulation.partition([restarted.name], [name]);
      simulation.after(prng.below(linkDelayMsMax), () => partition.mend());
    }
    restarted.machine.restart();
  });
  simulation.after(14_000, () => writeAt(restarted, 'returned'));

  return {
    unsettled: () => (holds(remover, 'returned') ? undefined : `${restarted.name} stays removed`),
    verdict: () => {
      const { members } = must(remover.store, 'a running remover').replica.ledger.state;
      const returned = outsiders.find(({ address }) => members.has(address));
      return returned && `the removal of ${returned.name} is undone`;
    },
  };
}
