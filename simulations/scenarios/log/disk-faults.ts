import type { Simulation } from 'holdfast/simulator';
import { GroupFaultSchedule, slowFlushMs } from '../group-fault-schedule.ts';
import { memberOf } from './group-replica.ts';
import type { SimulatedRaftReplica } from './replica.ts';

const hangMs = 3_600_000;
const checkEveryMs = 500;

/** Faults of one replica's disk that the others must work around. */
export class SingleDiskFaults {
  readonly #simulation: Simulation;
  readonly #replicas: readonly SimulatedRaftReplica[];
  readonly #schedule: GroupFaultSchedule;
  #isOver = false;
  #hung: SimulatedRaftReplica | undefined;

  constructor(simulation: Simulation, replicas: readonly SimulatedRaftReplica[]) {
    this.#simulation = simulation;
    this.#replicas = replicas;
    this.#schedule = new GroupFaultSchedule(simulation);
  }

  /** The replica whose disk still hangs. A run cannot end until there is none. */
  get hung(): SimulatedRaftReplica | undefined {
    return this.#hung;
  }

  stop(): void {
    this.#isOver = true;
    this.#schedule.stop();
  }

  /** Hangs the leader's disk. It is repaired only after that replica has noticed, and no longer leads. */
  hangLeaderDisk(): void {
    const strike = (): boolean => {
      const leader = this.#leader();
      if (leader === undefined) return false;

      leader.machine.faults.inject({ kind: 'disk', delayMs: hangMs });
      this.#hung = leader;
      this.#repairWhenNoticed(leader);
      return true;
    };
    this.#schedule.sometime(strike, this.#simulation.prng.below(3_000));
  }

  /** Removes replica 1, slows its disk down, and adds it again under load. */
  addSlowLearner(): void {
    const [learner] = this.#replicas;
    let isSlowed = false;

    this.#schedule.sometime(() => {
      const log = this.#leader()?.log;
      if (log === undefined || learner?.machine.up !== true) return false;

      const { members } = log.status();
      const isMember = members.some(({ id }) => id === learner.id);
      if (isMember && isSlowed) return true;

      if (isMember) {
        if (members.length > 3) log.changeMembers({ kind: 'remove', id: learner.id }, () => {});
        return false;
      }
      if (!isSlowed) learner.machine.faults.inject({ kind: 'disk', delayMs: slowFlushMs });
      isSlowed = true;
      log.changeMembers({ kind: 'add', ...memberOf(learner) }, () => {});
      return false;
    });
  }

  #repairWhenNoticed(replica: SimulatedRaftReplica): void {
    this.#simulation.after(checkEveryMs, () => {
      const core = replica.log?.replica;
      const owesHandover = core?.role === 'leader' && core.state.membership.voters.length > 1;
      const hasNoticed = core === undefined || (!owesHandover && !core.canWrite);
      const hasNothingToNotice = this.#isOver && core?.state.isAllDurable === true;
      if (!hasNoticed && !hasNothingToNotice) {
        this.#repairWhenNoticed(replica);
        return;
      }

      this.#hung = undefined;
      replica.machine.crash('power');
      replica.machine.restart();
    });
  }

  #leader(): SimulatedRaftReplica | undefined {
    return this.#replicas.find(({ answering }) => answering?.replica.isLeading === true);
  }
}
