import type { Member, ReplicatedLog } from 'holdfast/replicated-log';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { type GroupFault, GroupFaultSchedule } from '../group-fault-schedule.ts';

/** A replica of a log, across its incarnations. */
export interface GroupReplica {
  readonly id: number;
  readonly machine: SimulatedHost;
  readonly log: ReplicatedLog | undefined;
  /** The members that it is given at its next start. */
  configured: readonly Member[];
}

/** Faults that concern a whole group of replicas. None of them may lose an entry. */
export class ReplicaGroupFaults {
  readonly #simulation: Simulation;
  readonly #replicas: readonly GroupReplica[];
  readonly #schedule: GroupFaultSchedule;

  constructor(simulation: Simulation, replicas: readonly GroupReplica[]) {
    this.#simulation = simulation;
    this.#replicas = replicas;
    this.#schedule = new GroupFaultSchedule(simulation);
  }

  /** Wipes and new configurations are safe only if `isIntact`: no other fault changes disks or members. */
  start(fault: GroupFault | undefined, isIntact: boolean, memberOf: (id: number) => Member): void {
    if (fault === 'slow-flushes') this.#schedule.slowDownFlushes(this.#replicas);
    if (fault === 'wiped-majority' && isIntact) this.#wipeMajority();
    if (fault === 'changed-configurations' && isIntact) this.#changeConfigurations(memberOf);
  }

  stop(): void {
    this.#schedule.stop();
  }

  /**
   * Wipes every disk but the leader's, and cuts the leader off. The replicas must wait for all members
   * before they start a new log.
   */
  #wipeMajority(): void {
    this.#schedule.sometime(() => {
      const kept = this.#leaderWithEverythingDurable();
      if (kept === undefined) return false;

      this.#schedule.wipeAllBut(kept, this.#replicas);
      return true;
    });
  }

  /** Restarts each replica with other members in its configuration. */
  #changeConfigurations(memberOf: (id: number) => Member): void {
    const { prng } = this.#simulation;
    const ids = Array.from({ length: this.#replicas.length + 2 }, (_, index) => index + 1);

    for (const replica of this.#replicas) {
      this.#schedule.sometime(() => {
        const state = replica.log?.replica.state;
        // An installed snapshot counts as applied only once it is saved.
        const hasStoredMembers = state !== undefined && state.everApplied > 0 && state.isAllDurable;
        if (!hasStoredMembers) return false;

        replica.configured = ids.filter((id) => id === replica.id || prng.chance(0.4)).map(memberOf);
        replica.machine.crash('process');
        replica.machine.restart();
        return true;
      });
    }
  }

  #leaderWithEverythingDurable(): GroupReplica | undefined {
    const terms = new Set(this.#replicas.map(({ log }) => log?.replica.state.term));
    if (terms.size > 1) return undefined;

    return this.#replicas.find(({ log }) => {
      if (log?.replica.isLeading !== true) return false;
      return log.replica.state.isAllDurable && !log.replica.state.hasUnwritten;
    });
  }
}
