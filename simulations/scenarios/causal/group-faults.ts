import type { Simulation } from 'holdfast/simulator';
import { type GroupFault, GroupFaultSchedule } from '../group-fault-schedule.ts';
import { causalReplicaPort, type SimulatedCausalReplica } from './replica.ts';

/** Faults that concern a whole group of causal replicas. */
export class CausalGroupFaults {
  readonly #simulation: Simulation;
  readonly #replicas: readonly SimulatedCausalReplica[];
  readonly #schedule: GroupFaultSchedule;

  constructor(simulation: Simulation, replicas: readonly SimulatedCausalReplica[]) {
    this.#simulation = simulation;
    this.#replicas = replicas;
    this.#schedule = new GroupFaultSchedule(simulation);
  }

  start(fault: GroupFault | undefined): void {
    if (fault === 'slow-flushes') this.#schedule.slowDownFlushes(this.#replicas);
    if (fault === 'wiped-majority') this.#wipeMajority();
    if (fault === 'changed-configurations') this.#changeConfigurations();
  }

  /** Ends slow flushes too, because the convergence check requires prompt responses. */
  stop(): void {
    this.#schedule.stop();
    for (const { machine } of this.#replicas) if (machine.up) machine.faults.healAll();
  }

  #wipeMajority(): void {
    this.#schedule.sometime(() => {
      const kept = this.#replicas[this.#simulation.prng.below(this.#replicas.length)];
      if (kept !== undefined) this.#schedule.wipeAllBut(kept, this.#replicas);
      return true;
    });
  }

  /**
   * Restarts each replica with other members in its configuration, one of which may not exist. Each still
   * names the next in a ring, because replicas with empty disks could not find each other otherwise.
   */
  #changeConfigurations(): void {
    const { prng } = this.#simulation;
    for (const [index, replica] of this.#replicas.entries()) {
      const next = (index + 1) % this.#replicas.length;
      this.#schedule.sometime(() => {
        const addresses = [...this.#replicas.map(({ address }) => address), `absent:${causalReplicaPort}`];
        const isKept = (position: number): boolean => position === index || position === next;
        replica.configured = addresses.filter((_, position) => isKept(position) || prng.chance(0.4));
        replica.machine.crash('process');
        replica.machine.restart();
        return true;
      });
    }
  }
}
