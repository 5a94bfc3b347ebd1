import { openReplicatedLog } from 'holdfast/replicated-log';
import {
  type Scenario,
  type SimulatedHost,
  type Simulation,
  type Subject,
  swarm,
} from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { RaftInvariantChecks } from './checks.ts';
import { ReplicatedListClient } from './client.ts';
import { SingleDiskFaults } from './disk-faults.ts';
import { randomReplicatedLogFaults, replacedDiskFaults, slowNetworkFaultProfile } from './faults.ts';
import { ReplicaGroupFaults } from './group-faults.ts';
import { addMissingMember, leaderAmong, memberOf } from './group-replica.ts';
import { ReplicatedListHistory } from './history.ts';
import { checkLateRepeats } from './late-repeats.ts';
import { loadMutatedReplicatedLog, type ReplicatedLogMutant } from './mutants.ts';
import { LogOperator } from './operator.ts';
import { randomOperatorPlan } from './operator-plan.ts';
import {
  type LogStory,
  type RaftScenarioParameters,
  randomRaftParameters,
  shortLivedLeaderParameters,
  storyParameters,
} from './plan.ts';
import { renumberForAWhile } from './renumbering.ts';
import { raftMemberOf, SimulatedRaftReplica } from './replica.ts';

/** Logs are compared only once per this many simulation events, because comparing them is slow. */
const lookEvery = 200;
const convergenceMs = 60_000;

/**
 * Runs replicas of the log under all faults, with clients that append to a list and read its length. Raft's
 * invariants are checked during the run. At the end one list must explain all client results, with no
 * acknowledged append missing or duplicated, and after all faults are healed the replicas must converge.
 */
export function replicatedLogScenario(mutant?: ReplicatedLogMutant): Scenario {
  let open = mutant === undefined ? openReplicatedLog : undefined;
  return {
    name: mutant === undefined ? 'log' : `log-${mutant.name}`,
    summary: 'the replicated log (Raft) and clients that add to a list',
    faults: (prng) => {
      // Load the mutant outside the run, so that a load failure is not mistaken for a detected bug.
      open ??= mutant === undefined ? openReplicatedLog : loadMutatedReplicatedLog(mutant);
      return mutant?.needsShortLivedLeaders === true
        ? slowNetworkFaultProfile
        : randomReplicatedLogFaults(prng);
    },
    safetyMs: 15_000,
    convergenceMs,
    run: (simulation) => {
      const { prng, seed } = simulation;
      const plan =
        mutant?.needsShortLivedLeaders === true
          ? shortLivedLeaderParameters(prng)
          : randomRaftParameters(prng, randomOperatorPlan(seed, damagesDisks(simulation)));
      return new LogSubject(simulation, plan, must(open, 'the log'), recallPatienceMsFor(simulation, plan));
    },
  };
}

/**
 * Replaces disks under the default timeouts, where `log` would wait for every peer. A run that reaches the
 * guide's limit on restored copies ends there, and is counted.
 */
export function restoredLogScenario(): Scenario {
  return {
    ...replicatedLogScenario(),
    name: 'log-restored',
    summary: 'the replicated log with restored disks, under its default timeouts',
    faults: (prng) => replacedDiskFaults(swarm(prng), prng),
    run: (simulation) => {
      const subject = new LogSubject(simulation, randomRaftParameters(simulation.prng), openReplicatedLog);
      simulation.afterEachStep(() => subject.checkRestoreLimit());
      return subject;
    },
  };
}

/** Tells one story in every run, under the faults of `log` that lose no disk. */
export function logStoryScenario(story: LogStory, mutant?: ReplicatedLogMutant): Scenario {
  let open = mutant === undefined ? openReplicatedLog : undefined;
  return {
    ...replicatedLogScenario(),
    name: `log-${mutant?.name ?? story}`,
    summary: storySummaries[story],
    faults: (prng) => {
      open ??= mutant && loadMutatedReplicatedLog(mutant);
      const profile = randomReplicatedLogFaults(prng);
      return {
        ...profile,
        schedule: { ...profile.schedule, wipeChance: 0, restoreChance: 0, corruptEveryMs: 0 },
      };
    },
    run: (simulation) =>
      new LogSubject(simulation, storyParameters(simulation.prng, story), must(open, 'the log')),
  };
}

const storySummaries: Readonly<Record<LogStory, string>> = {
  'wiped-majority': 'the replicated log, when a majority gets empty disks while the leader is cut off',
  renumbered: 'the replicated log, when all replicas come back with other ids',
  'large-results': 'the replicated log, with more results than it can remember',
};

function damagesDisks({ profile }: Simulation): boolean {
  const { wipeChance, restoreChance, corruptEveryMs } = profile.schedule;
  return wipeChance > 0 || restoreChance > 0 || corruptEveryMs > 0;
}

/** Chooses how long a starting replica with an intact disk waits for its peers. */
function recallPatienceMsFor({ profile }: Simulation, plan: RaftScenarioParameters): number | undefined {
  // A disk that has lost data can look intact. That is safe only if its replica waits for every peer.
  const { restoreChance, corruptEveryMs } = profile.schedule;
  if (restoreChance > 0 || corruptEveryMs > 0) return Number.POSITIVE_INFINITY;

  // Replicas that have consulted their peers elect the best log, which would hide figure 8 of the Raft paper.
  return plan.leaderLifeMs > 0 ? 0 : undefined;
}

class LogSubject implements Subject {
  readonly #simulation: Simulation;
  readonly #plan: RaftScenarioParameters;
  readonly #checks = new RaftInvariantChecks();
  readonly #history = new ReplicatedListHistory();
  readonly #replicas: SimulatedRaftReplica[];
  /** Like `#replicas`, and with the old machine of a replica that has moved. */
  readonly #machines: SimulatedRaftReplica[] = [];
  readonly #operator: LogOperator<SimulatedRaftReplica>;
  readonly #clients: readonly ReplicatedListClient[];
  readonly #groupFaults: ReplicaGroupFaults;
  readonly #diskFaults: SingleDiskFaults;
  #events = 0;
  #isLoaded = true;
  #lacking: string | undefined = 'not looked at yet';

  constructor(
    simulation: Simulation,
    plan: RaftScenarioParameters,
    open: typeof openReplicatedLog,
    recallPatienceMs?: number,
  ) {
    this.#simulation = simulation;
    this.#plan = plan;
    const { operator } = plan;
    const losesDisks = damagesDisks(simulation) || operator.moves || operator.rollsOut;
    const isIntact = !losesDisks && plan.changeEveryMs === 0;
    const isWiped = plan.groupFault === 'wiped-majority';
    const isPlainRaft = isIntact && !isWiped && !operator.grows && plan.groupFault !== 'slow-learner';

    const members = Array.from({ length: plan.size }, (_, index) => raftMemberOf(index + 1));
    const addMachine = (name: string, id: number, isInService: boolean): SimulatedRaftReplica => {
      const machine = simulation.host(name);
      const replica = new SimulatedRaftReplica({
        simulation,
        machine,
        id,
        members,
        isInService,
        open,
        buffers: plan.buffers,
        recallPatienceMs,
        applied: (by, index, term, command) => {
          if (isPlainRaft) this.#checks.looksAtCandidates(this.#replicas, index, term);
          this.#checks.applied(by, index, term, command);
        },
        leads: (...who) => this.#onLeader(machine, ...who),
        hasNumberedFolder: plan.story === 'renumbered',
      });
      this.#machines.push(replica);
      return replica;
    };
    this.#replicas = members.map(({ id }) => addMachine(`n${id}`, id, !operator.grows));
    this.#operator = new LogOperator({
      simulation,
      plan: operator,
      replicas: this.#replicas,
      newMachineFor: (id) => addMachine('moved', id, false),
      replacementFlushMs: plan.replacementFlushMs,
    });

    const options = { simulation, plan, replicas: this.#machines, history: this.#history };
    this.#clients = Array.from(
      { length: plan.clients },
      (_, at) => new ReplicatedListClient(`c${at + 1}`, options),
    );
    if (plan.story === 'renumbered') renumberForAWhile(simulation, this.#replicas, () => this.#isLoaded);
    if (plan.changeEveryMs > 0) this.#changeMembersRandomly();

    this.#groupFaults = new ReplicaGroupFaults(simulation, this.#replicas);
    this.#diskFaults = new SingleDiskFaults(simulation, this.#replicas);
    if (plan.groupFault === 'hung-disk') this.#diskFaults.hangLeaderDisk();
    else if (plan.groupFault === 'slow-learner') this.#diskFaults.addSlowLearner();
    else this.#groupFaults.start(plan.groupFault, isIntact, raftMemberOf);
  }

  invariant(): string | undefined {
    this.#checks.looksAtLeaders(this.#machines);
    if (++this.#events % lookEvery === 0) this.#checks.looksAtPairs(this.#machines);
    return this.#checks.problem;
  }

  checkRestoreLimit(): void {
    for (const replica of this.#replicas) replica.checkRestoreLimit();
  }

  stopLoad(): void {
    this.#isLoaded = false;
    // Clients do not pause for an operator, so each procedure has to finish under load.
    this.#operator.stop(() => {
      for (const client of this.#clients) client.stop();
    });
    this.#groupFaults.stop();
    this.#diskFaults.stop();
  }

  unsettled(): string | undefined {
    if (this.#events % lookEvery === 0) this.#lacking = this.#look();
    return this.#lacking;
  }

  verdict(): string | undefined {
    for (const client of this.#clients) client.giveUp();
    return this.#history.broken(this.#replicas.map(({ texts }) => texts)) ?? this.#lateRepeatProblem();
  }

  #lateRepeatProblem(): string | undefined {
    const leader = leaderAmong(this.#replicas);
    const { texts } = must(this.#replicas[0], 'a replica');
    return leader && checkLateRepeats(this.#simulation, leader, texts);
  }

  #onLeader(machine: SimulatedHost, id: number, term: number): void {
    this.#checks.leads(id, term);
    const { prng } = this.#simulation;
    const { leaderLifeMs } = this.#plan;
    if (leaderLifeMs === 0 || !this.#isLoaded || prng.chance(0.2)) return;
    this.#simulation.after(2 * leaderLifeMs * prng.fraction(), () => {
      if (machine.up && this.#isLoaded) machine.crash('process');
      this.#simulation.after(500 * prng.fraction(), () => {
        if (!machine.up) machine.restart();
      });
    });
  }

  #look(): string | undefined {
    const { hung } = this.#diskFaults;
    if (hung !== undefined) return `the disk of ${hung.name} hangs, and it has not handed over`;

    const leader = leaderAmong(this.#replicas);
    if (leader === undefined) return 'there is no leader';
    if (this.#operator.mayChangeMembers) addMissingMember(leader, this.#replicas);
    if (!this.#operator.isDone) return 'the operator has not finished';

    const { term, last, members } = leader.status();
    if (members.filter(({ isVoter }) => isVoter).length < this.#plan.size) return 'a member is not a voter';
    for (const { log, name } of this.#replicas) {
      if (log === undefined) return `${name} is not there`;
      if (log.status().term > term) return `${name} has a later term than the leader`;
      if (log.status().applied < last) return `${name} has applied ${log.status().applied} of ${last}`;
    }
    return leader.status().id === this.#plan.size
      ? undefined
      : `${leader.status().id} leads, not the highest`;
  }

  #changeMembersRandomly(): void {
    const simulation = this.#simulation;
    simulation.after(simulation.prng.fraction() * 2 * this.#plan.changeEveryMs, () => {
      if (!this.#isLoaded) return;
      const replica = must(this.#replicas[simulation.prng.below(this.#plan.size)], 'a replica');
      if (this.#operator.mayChangeMembers) this.#addOrRemove(replica);
      this.#changeMembersRandomly();
    });
  }

  #addOrRemove(replica: SimulatedRaftReplica): void {
    const leader = leaderAmong(this.#replicas);
    if (leader === undefined) return;

    const { id } = replica;
    const { members } = leader.status();
    const isMember = members.some((member) => member.id === id);
    this.#simulation.note('', isMember ? 'remove' : 'add', `${id}`);

    // A disk that may be damaged at any time must never be the only one with an entry.
    const membersMin = damagesDisks(this.#simulation) ? 3 : 1;
    if (!isMember) leader.changeMembers({ kind: 'add', ...memberOf(replica) }, () => {});
    else if (members.length > membersMin) leader.changeMembers({ kind: 'remove', id }, () => {});
  }
}
