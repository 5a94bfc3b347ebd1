import type { Member, ReplicatedLog } from 'holdfast/replicated-log';
import type { SimulatedHost } from 'holdfast/simulator';

/** A replica of a log on one machine, across its incarnations. */
export interface GroupReplica {
  readonly id: number;
  readonly machine: SimulatedHost;
  readonly log: ReplicatedLog | undefined;
  /** The members that it is given at its next start. */
  configured: readonly Member[];
  /** Whether the machine starts the replica at its next start. */
  isInService: boolean;
}

export function restartReplica({ machine }: GroupReplica): void {
  machine.crash('process');
  machine.restart();
}

/** The replica as its own list names it. */
export function memberOf({ id, machine }: Pick<GroupReplica, 'id' | 'machine'>): Member {
  return { id, address: `${machine.name}:${peerPort}` };
}

/** The port for traffic between replicas. */
export const peerPort = 8111;

/** The leader with the latest term. */
export function leaderAmong(replicas: readonly GroupReplica[]): ReplicatedLog | undefined {
  const leaders = replicas.flatMap(({ log }) => (log?.replica.isLeading === true ? [log] : []));
  return leaders.sort((one, other) => other.replica.state.term - one.replica.state.term)[0];
}

/** Asks the leader to add the first replica that is not a member. */
export function addMissingMember(leader: ReplicatedLog, replicas: readonly GroupReplica[]): void {
  const { members } = leader.status();
  const missing = replicas.find(({ id }) => members.every((member) => member.id !== id));
  if (missing !== undefined) leader.changeMembers({ kind: 'add', ...memberOf(missing) }, () => {});
}
