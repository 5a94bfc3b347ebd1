import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import type { DiskImage } from '../../../src/verification/simulator/index.ts';
import { randomGroupFault } from '../group-fault-schedule.ts';
import { ReplicaGroupFaults } from '../log/group-faults.ts';
import { addMissingMember, leaderAmong } from '../log/group-replica.ts';
import type { LogOperator } from '../log/operator.ts';
import { hasProcedures, type OperatorPlan } from '../log/operator-plan.ts';
import { orderClusterMemberById, type SimulatedOrderReplica } from './replica.ts';

const leaderPauseMs = 30_000;
const imageEveryMs = 500;

export interface ToystoreFaultTargets {
  readonly replicas: readonly SimulatedOrderReplica[];
  readonly catalog: SimulatedHost;
  readonly operator: LogOperator<SimulatedOrderReplica>;
  readonly plan: OperatorPlan;
}

/** Faults specific to the toy store, in addition to those of any host. Each run has some of them. */
export class ToystoreFaultInjector {
  readonly #simulation: Simulation;
  readonly #replicas: readonly SimulatedOrderReplica[];
  readonly #groupFaults: ReplicaGroupFaults;
  #isOver = false;
  /** A host that stays paused after the customers' load has ended. */
  #paused: SimulatedHost | undefined;

  constructor(simulation: Simulation, { replicas, catalog, operator, plan }: ToystoreFaultTargets) {
    this.#simulation = simulation;
    this.#replicas = replicas;
    const { prng } = simulation;
    // A disk that is damaged at any time must never be the only one with an order.
    const damagesDisks = prng.chance(0.3) && replicas.length > 1 && !hasProcedures(plan);
    if (damagesDisks) this.#damageDisks();
    if (prng.chance(0.15)) simulation.after(prng.below(10_000), () => this.#pauseLeader());
    if (prng.chance(0.25)) simulation.after(prng.below(8_000), () => this.#cutOff(catalog));
    const changesMembers = replicas.length > 3 || plan.shrinks;
    if (changesMembers) this.#changeMembers(operator, 1_000 + prng.below(3_000));

    const isIntact = !damagesDisks && !changesMembers && !plan.moves && !plan.rollsOut;
    this.#groupFaults = new ReplicaGroupFaults(simulation, replicas);
    this.#groupFaults.start(randomGroupFault(prng), isIntact, orderClusterMemberById);
  }

  /** Injects no new faults, but lets current pauses run to their end. */
  stop(): void {
    this.#isOver = true;
    this.#groupFaults.stop();
    // With small batches and slow flushes, the backlog of orders could outlast the run.
    for (const { machine } of this.#replicas) if (machine.up) machine.faults.healAll();
    // The simulation now resumes all hosts, so pause this one again until its time is up.
    this.#simulation.after(0, () => this.#paused?.pause());
  }

  /**
   * Repeatedly wipes, restores or corrupts one replica's disk. It most often picks the replica with the
   * highest id, which becomes the preferred leader once it has caught up.
   */
  #damageDisks(): void {
    const { prng } = this.#simulation;
    const { length } = this.#replicas;
    const { machine } = must(
      this.#replicas[prng.chance(0.6) ? length - 1 : prng.below(length)],
      'a replica',
    );
    let image: DiskImage | undefined;
    this.#repeat(imageEveryMs, () => {
      if (image === undefined || prng.chance(0.3)) image = machine.diskImage();
    });
    const kind = prng.below(3);
    this.#repeat(1_000 + prng.below(5_000), () => {
      if (kind === 0) machine.corruptDisk();
      if (!machine.up) return;
      machine.crash('power');
      if (kind > 0) machine.replaceDisk(kind === 1 ? undefined : image);
      this.#simulation.after(prng.below(3_000), () => {
        if (!machine.up) machine.restart();
      });
    });
  }

  #pauseLeader(): void {
    const leader = leaderAmong(this.#replicas);
    const machine = this.#replicas.find(({ id }) => id === leader?.status().id)?.machine;
    if (machine === undefined || this.#isOver) return;
    machine.pause();
    this.#paused = machine;
    this.#simulation.after(leaderPauseMs, () => machine.resume());
  }

  /** Isolates the catalog, perhaps for longer than an order's timeout. */
  #cutOff(catalog: SimulatedHost): void {
    if (this.#isOver) return;
    const { prng, hosts } = this.#simulation;
    const others = hosts.filter((host) => host !== catalog).map(({ name }) => name);
    const partition = this.#simulation.partition([catalog.name], others, { oneWay: prng.chance(0.3) });
    this.#simulation.after(prng.below(14_000), () => partition.mend());
  }

  #changeMembers(operator: LogOperator<SimulatedOrderReplica>, everyMs: number): void {
    this.#repeat(everyMs, () => {
      const leader = leaderAmong(this.#replicas);
      const members = leader?.status().members ?? [];
      if (leader === undefined || !operator.mayChangeMembers) return;
      if (members.length < this.#replicas.length) addMissingMember(leader, this.#replicas);
      else {
        const { id } = must(this.#replicas[this.#simulation.prng.below(members.length)], 'a replica');
        leader.changeMembers({ kind: 'remove', id }, (answer) => {
          this.#simulation.note('', 'remove', `${id}: ${answer.kind}`);
        });
      }
    });
  }

  #repeat(everyMs: number, strike: () => void): void {
    this.#simulation.after(everyMs * 2 * this.#simulation.prng.fraction(), () => {
      if (this.#isOver) return;
      strike();
      this.#repeat(everyMs, strike);
    });
  }
}
