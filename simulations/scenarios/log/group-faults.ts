import type { Member, ReplicatedLog } from 'holdfast/replicated-log';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import type { Prng } from 'holdfast/std';

/** A replica of a log, across its incarnations. */
export interface GroupReplica {
  readonly id: number;
  readonly machine: SimulatedHost;
  readonly log: ReplicatedLog | undefined;
  /** The members that it is given at its next start. */
  configured: readonly Member[];
}

const groupFaults = ['slow-flushes', 'wiped-majority', 'changed-configurations'] as const;

export type GroupFault = (typeof groupFaults)[number];

/** Each fault gets one run in eight. */
export function randomGroupFault(prng: Prng): GroupFault | undefined {
  return groupFaults[prng.below(8)];
}

const slowFlushMs = 600;
const retryMs = 100;

/** Faults that concern a whole group of replicas. None of them may lose an entry. */
export class ReplicaGroupFaults {
  readonly #simulation: Simulation;
  readonly #replicas: readonly GroupReplica[];
  #isOver = false;

  constructor(simulation: Simulation, replicas: readonly GroupReplica[]) {
    this.#simulation = simulation;
    this.#replicas = replicas;
  }

  /** Wipes and new configurations are safe only if `isIntact`: no other fault changes disks or members. */
  start(fault: GroupFault | undefined, isIntact: boolean, memberOf: (id: number) => Member): void {
    if (fault === 'slow-flushes') this.#slowDownFlushes();
    if (fault === 'wiped-majority' && isIntact) this.#wipeMajority();
    if (fault === 'changed-configurations' && isIntact) this.#changeConfigurations(memberOf);
  }

  stop(): void {
    this.#isOver = true;
  }

  /** Slows every disk down, until its process ends. */
  #slowDownFlushes(): void {
    this.#sometime(() => {
      for (const { machine } of this.#replicas) {
        if (machine.up) machine.faults.inject({ kind: 'disk', delayMs: slowFlushMs });
      }
      return true;
    });
  }

  /**
   * Wipes every disk but the leader's, and cuts the leader off. The replicas must wait for all members
   * before they start a new log.
   */
  #wipeMajority(): void {
    const simulation = this.#simulation;
    this.#sometime(() => {
      const kept = this.#leaderWithEverythingDurable();
      if (kept === undefined) return false;

      const wiped = this.#replicas.filter((each) => each !== kept).map(({ machine }) => machine);
      const cut = simulation.partition(
        [kept.machine.name],
        wiped.map(({ name }) => name),
      );
      simulation.after(simulation.prng.below(9_000), () => cut.mend());
      for (const machine of wiped) {
        machine.crash('power');
        machine.replaceDisk(undefined);
        machine.restart();
      }
      return true;
    });
  }

  /** Restarts each replica with other members in its configuration. */
  #changeConfigurations(memberOf: (id: number) => Member): void {
    const { prng } = this.#simulation;
    const ids = Array.from({ length: this.#replicas.length + 2 }, (_, index) => index + 1);

    for (const replica of this.#replicas) {
      this.#sometime(() => {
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

  /** Calls `strike` from a random time on, until it returns true. */
  #sometime(strike: () => boolean, afterMs = this.#simulation.prng.below(8_000)): void {
    this.#simulation.after(afterMs, () => {
      if (!this.#isOver && !strike()) this.#sometime(strike, retryMs);
    });
  }
}
