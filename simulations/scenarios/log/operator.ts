import type { Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import {
  addMissingMember,
  type GroupReplica,
  leaderAmong,
  memberOf,
  restartReplica,
} from './group-replica.ts';
import type { OperatorPlan } from './operator-plan.ts';

/** A procedure yields the milliseconds for which it pauses. */
type Procedure<Result = void> = Generator<number, Result>;

const pollMs = 50;
/** The start of a copy lasts only a few round trips. */
const copyPollMs = 2;
const copyPollsMax = 500;

export interface LogOperatorOptions<Replica extends GroupReplica> {
  readonly simulation: Simulation;
  readonly plan: OperatorPlan;
  /** The group, in service unless it is to grow. A replica that has moved replaces its old machine here. */
  readonly replicas: Replica[];
  /** Returns a replica with this id on another machine, not in service yet. */
  readonly newMachineFor: (id: number) => Replica;
  /** Makes each disk that a rollout replaces this slow, until its process ends. */
  readonly replacementFlushMs?: number | undefined;
}

/**
 * Follows the procedures of docs/operating/replicated-log.md while faults strike. It is
 * careless wherever the product accepts that: it believes readiness, and may leave an old machine running.
 */
export class LogOperator<Replica extends GroupReplica> {
  readonly #options: LogOperatorOptions<Replica>;
  #isOver = false;
  #isDone = false;
  #areListsChanging = false;
  #oldMachine: Replica | undefined;
  #onDone: (() => void) | undefined;

  constructor(options: LogOperatorOptions<Replica>) {
    this.#options = options;
    this.#continue(this.#work());
  }

  /** The guide changes members only while every list names every replica at its address. */
  get mayChangeMembers(): boolean {
    return !this.#areListsChanging;
  }

  /** Whether the last procedure has ended, after `stop`. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Finishes the procedure in progress, and begins no other. Then it calls `onDone`. */
  stop(onDone?: () => void): void {
    this.#isOver = true;
    this.#onDone = onDone;
    if (this.#isDone) onDone?.();
    if (this.#oldMachine !== undefined) setInService(this.#oldMachine, false);
  }

  #continue(procedure: Procedure): void {
    const next = procedure.next();
    if (next.done !== true) this.#options.simulation.after(next.value, () => this.#continue(procedure));
  }

  *#work(): Procedure {
    const { simulation, plan } = this.#options;
    const { prng } = simulation;
    if (plan.grows) yield* this.#growFromOne();

    let isMoveDue = plan.moves;
    while (isMoveDue || plan.rollsOut) {
      yield prng.below(3_000);
      if (this.#isOver) break;

      const isMoveNext = isMoveDue && (!plan.rollsOut || prng.chance(0.5));
      if (isMoveNext) isMoveDue = !(yield* this.#move());
      else yield* this.#rollOut();
    }
    this.#isDone = true;
    this.#onDone?.();
  }

  *#growFromOne(): Procedure {
    const { simulation, replicas } = this.#options;
    const founder = must(replicas[0], 'the first replica');
    this.#areListsChanging = true;
    start(founder, [memberOf(founder)]);
    yield simulation.prng.below(4_000);
    yield* until(() => founder.log?.replica.isLeading === true);

    for (const replica of replicas) start(replica, replicas.map(memberOf));
    this.#areListsChanging = false;

    yield* until(() => {
      const leader = leaderAmong(replicas);
      if (leader === undefined) return false;
      addMissingMember(leader, replicas);
      return leader.replica.state.membership.voters.length === replicas.length || this.#isOver;
    });
  }

  /** Replaces or corrupts each disk in turn, and waits only for that replica to say that it is ready. */
  *#rollOut(): Procedure {
    const { simulation, replicas, replacementFlushMs } = this.#options;
    const { prng } = simulation;
    for (const replica of replicas) {
      if (this.#isOver) return;
      if (!mayLoseDisk(replica, replicas)) continue;

      const { machine } = replica;
      machine.crash('power');
      if (prng.chance(0.7)) machine.replaceDisk(undefined);
      else machine.corruptDisk();
      machine.restart();

      if (prng.chance(0.7)) yield* this.#interruptCopy(replica);
      if (replacementFlushMs !== undefined && machine.up) {
        machine.faults.inject({ kind: 'disk', delayMs: replacementFlushMs });
      }
      yield* until(() => replica.log?.replica.isReady === true);
    }
  }

  /** Cuts a replica off and restarts it, once it has stored the beginning of its copy. */
  *#interruptCopy(replica: Replica): Procedure {
    const { simulation, replicas } = this.#options;
    for (let polls = 0; (replica.log?.replica.state.log.lastIndex ?? 0) === 0; polls++) {
      if (polls === copyPollsMax) return;
      yield copyPollMs;
    }

    const others = replicas.filter((other) => other !== replica && simulation.prng.chance(0.8));
    const names = others.map(({ machine }) => machine.name);
    const cut = simulation.partition([replica.machine.name], names);
    simulation.after(simulation.prng.below(3_000), () => cut.mend());
    yield simulation.prng.below(100);
    restartReplica(replica);
  }

  /** Returns false if no replica can move now. */
  *#move(): Procedure<boolean> {
    const { simulation, replicas, newMachineFor } = this.#options;
    const { prng } = simulation;
    const index = prng.chance(0.5) ? replicas.length - 1 : prng.below(replicas.length);
    const old = must(replicas[index], 'a replica');
    if (!mayLoseDisk(old, replicas)) return false;

    simulation.note(old.machine.name, 'moves');
    this.#areListsChanging = true;
    this.#oldMachine = old;
    if (prng.chance(0.4)) {
      setInService(old, false);
      simulation.after(prng.below(10_000), () => setInService(old, !this.#isOver));
    }

    const moved = newMachineFor(old.id);
    replicas[index] = moved;
    const members = replicas.map(memberOf);
    start(moved, members);
    this.#continue(this.#keepCuttingLinksOf(old));
    for (const replica of replicas) {
      if (replica === moved) continue;
      yield prng.below(3_000);
      start(replica, members);
    }
    this.#areListsChanging = false;

    yield* until(() => moved.log?.replica.isReady === true);
    return true;
  }

  *#keepCuttingLinksOf({ machine }: Replica): Procedure {
    const { simulation, replicas } = this.#options;
    const { prng } = simulation;
    while (!this.#isOver) {
      const names = replicas.filter(() => prng.chance(0.5)).map((each) => each.machine.name);
      const cut = simulation.partition([machine.name], names);
      yield prng.below(2_000);
      cut.mend();
      yield prng.below(2_000);
    }
  }
}

function* until(condition: () => boolean): Procedure {
  while (!condition()) yield pollMs;
}

function start(replica: GroupReplica, members: GroupReplica['configured']): void {
  replica.configured = members;
  setInService(replica, true);
}

function setInService(replica: GroupReplica, isInService: boolean): void {
  replica.isInService = isInService;
  restartReplica(replica);
}

/**
 * A disk must not be lost while it may be the only one with a committed entry: that of a sole voter, or of
 * one whose only partner may have begun to remove itself.
 */
function mayLoseDisk({ id, log }: GroupReplica, replicas: readonly GroupReplica[]): boolean {
  if (log === undefined) return false;

  const { state, applied } = log.replica;
  const partners = state.membership.voters.filter((voter) => voter.id !== id);
  if (applied.index < state.membership.index) return false;
  if (partners.length !== 1) return partners.length > 1;

  const partner = replicas.find((replica) => replica.id === partners[0]?.id);
  return partner?.log?.replica.state.membership.isVoter(partner.id) === true;
}
