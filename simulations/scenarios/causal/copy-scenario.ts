import type { openCausalStore } from 'holdfast/causal-store';
import type { Scenario, Simulation, Subject } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { calm } from '../../../src/verification/simulator/index.ts';
import { type CausalStoreMutant, causalStoreLoader } from './mutants.ts';
import type { SimulatedCausalReplica } from './replica.ts';
import { holds, numberedNames, startReplicas, writeAt } from './scripted-replicas.ts';

/** The power cuts of a copy fall into this time after its start, in which it records that it has moved. */
const startMsMax = 10;

/**
 * Starts copies of production's disks at new addresses, with a view of only the copies, and cuts their power
 * as they start. The two stores must stay apart until an operator adds one address, and must then become one.
 */
export function causalCopyScenario(mutant?: CausalStoreMutant): Scenario {
  const load = causalStoreLoader(mutant);
  return {
    name: mutant === undefined ? 'causal-copy' : `causal-${mutant.name}`,
    summary: "copies of a causal store's disks start beside it, with a view of their own",
    faults: () => {
      load();
      return calm;
    },
    safetyMs: 15_000,
    run: (simulation) => playCopy(simulation, load()),
  };
}

function playCopy(simulation: Simulation, open: typeof openCausalStore): Subject {
  const { prng } = simulation;
  const pick = (replicas: readonly SimulatedCausalReplica[]): SimulatedCausalReplica =>
    must(replicas[prng.below(replicas.length)], 'a replica');
  const production = startReplicas(simulation, open, numberedNames('r', 2 + prng.below(3)));
  let copies: readonly SimulatedCausalReplica[] = [];
  let isJoined = false;

  simulation.after(3_000, () => {
    copies = startReplicas(simulation, open, numberedNames('copy', 1 + prng.below(3)));
    for (const copy of copies) {
      copy.copyDiskOf(pick(production));
      simulation.after(startMsMax * prng.fraction(), () => {
        copy.machine.crash('power');
        copy.machine.restart();
      });
    }
  });
  simulation.after(6_000, () => {
    writeAt(pick(production), 'real');
    writeAt(pick(copies), 'test');
  });

  return {
    invariant: () => {
      const reached = isJoined ? undefined : production.find((replica) => holds(replica, 'test'));
      return reached && `a write of a copy has reached ${reached.name}`;
    },
    stopLoad: () => {
      const [here, there] = prng.chance(0.5) ? [production, copies] : [copies, production];
      isJoined = true;
      pick(here).store?.changeView(pick(there).address, true, () => {});
    },
    unsettled: () => {
      const all = [...production, ...copies];
      const isInStore = (replica: SimulatedCausalReplica): boolean =>
        holds(replica, 'real') && holds(replica, 'test') && replica.store?.view().length === all.length;
      const apart = all.find((replica) => !isInStore(replica));
      return apart && `${apart.name} lacks a write or a member`;
    },
  };
}
