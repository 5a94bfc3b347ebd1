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

  /** Wipes and new configurations are safe only if `isIntact`: no other fault changes disks or members. */
  start(fault: GroupFault | undefined, isIntact: boolean): void {
    if (fault === 'slow-flushes') this.#slowDownFlushes();
    if (fault === 'wiped-majority' && isIntact) this.#wipeMajority();
    if (fault === 'changed-configurations' && isIntact) this.#changeConfigurations();
  }

  /** Ends slow flushes too, because the convergence check requires prompt responses. */
  stop(): void {
    this.#schedule.stop();
    for (const { machine } of this.#replicas) if (machine.up) machine.faults.healAll();
  }

  #slowDownFlushes(): void {
    for (const replica of this.#replicas) replica.hasSlowDisk = true;
    this.#schedule.slowDownFlushes(this.#replicas);
  }

  /** Wipes every disk but one that has all records. */
  #wipeMajority(): void {
    this.#schedule.sometime(() => {
      const kept = this.#replicas.find((one) => this.#replicas.every((other) => hasAllOf(one, other)));
      if (kept === undefined) return false;

      this.#schedule.wipeAllBut(kept, this.#replicas);
      return true;
    });
  }

  /** Restarts each replica with other members in its configuration, one of which may not exist. */
  #changeConfigurations(): void {
    const { prng } = this.#simulation;
    const addresses = [...this.#replicas.map(({ address }) => address), `absent:${causalReplicaPort}`];

    for (const replica of this.#replicas) {
      this.#schedule.sometime(() => {
        // A record is applied only once it is durable, and the first one follows the members.
        const hasStoredMembers = (replica.store?.replica.ledger.state.applied.size ?? 0) > 0;
        if (!hasStoredMembers) return false;

        replica.configured = addresses.filter((address) => address === replica.address || prng.chance(0.4));
        replica.machine.crash('process');
        replica.machine.restart();
        return true;
      });
    }
  }
}

function hasAllOf(
  { store: one }: SimulatedCausalReplica,
  { store: other }: SimulatedCausalReplica,
): boolean {
  if (one === undefined || other === undefined) return false;

  const { state } = one.replica.ledger;
  return [...other.replica.ledger.intake.accepted].every(([origin, sequence]) =>
    state.covers({ origin, sequence }),
  );
}
