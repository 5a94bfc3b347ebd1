import type { Member } from 'holdfast/replicated-log';
import type { Simulation } from 'holdfast/simulator';
import { type GroupFault, GroupFaultSchedule } from '../group-fault-schedule.ts';
import { type GroupReplica, memberOf, restartReplica } from './group-replica.ts';

/** How long after the last fault an operator looks for replicas that are not ready. */
const inspectionMs = 15_000;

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

  /** Wipes and new lists are safe only if `isIntact`: nothing else loses disks or removes members. */
  start(fault: GroupFault | undefined, isIntact: boolean, memberWithId: (id: number) => Member): void {
    if (fault === 'slow-flushes') this.#schedule.slowDownFlushes(this.#replicas);
    if (fault === 'wiped-majority' && isIntact) this.#wipeMajority();
    if (fault === 'changed-configurations' && isIntact) this.#changeConfigurations(memberWithId);
  }

  stop(): void {
    this.#schedule.stop();
    this.#simulation.after(inspectionMs, () => this.#correctConfigurations());
  }

  /** After a torn write, a replica may wait for a listed replica that does not exist, and says so. */
  #correctConfigurations(): void {
    const ids = this.#replicas.map(({ id }) => id);
    for (const replica of this.#replicas) {
      const listsUnknownReplica = replica.configured.some(({ id }) => !ids.includes(id));
      if (!listsUnknownReplica || replica.log?.replica.isReady !== false) continue;

      replica.configured = this.#replicas.map(memberOf);
      restartReplica(replica);
    }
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
  #changeConfigurations(memberWithId: (id: number) => Member): void {
    const { prng } = this.#simulation;
    const ids = Array.from({ length: this.#replicas.length + 2 }, (_, index) => index + 1);

    for (const replica of this.#replicas) {
      this.#schedule.sometime(() => {
        const state = replica.log?.replica.state;
        // An installed snapshot counts as applied only once it is saved.
        const hasStoredMembers = state !== undefined && state.everApplied > 0 && state.isAllDurable;
        if (!hasStoredMembers) return false;

        replica.configured = ids.filter((id) => id === replica.id || prng.chance(0.4)).map(memberWithId);
        restartReplica(replica);
        return true;
      });
    }
  }

  #leaderWithEverythingDurable(): GroupReplica | undefined {
    const terms = new Set(this.#replicas.map(({ log }) => log?.replica.state.term));
    if (terms.size > 1) return undefined;

    return this.#replicas.find(({ log }) => {
      if (log?.replica.isLeading !== true) return false;

      const { state } = log.replica;
      const hasGrown = state.membership.voters.length === this.#replicas.length;
      return hasGrown && state.isAllDurable && !state.hasUnwritten;
    });
  }
}
