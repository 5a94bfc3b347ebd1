import type { DiskHealth } from '../../journal/index.ts';
import type { ReplicaRecovery } from './additions/recovery.ts';
import type { StoredState } from './additions/stored-state.ts';
import { compareLogPositions, type Member } from './raft/entry.ts';

interface ReplicaCircumstances {
  readonly state: StoredState;
  readonly recovery: ReplicaRecovery | undefined;
  /** The addresses of the connected peers. */
  readonly linked: ReadonlySet<string>;
  /** The addresses of the peers that are bound to another log. */
  readonly foreign: readonly string[];
  /** The connected peers whose id belongs to another address. */
  readonly misplaced: readonly Member[];
  readonly isMember: boolean;
  readonly isStranger: boolean;
  readonly isVoter: boolean;
  readonly disk: DiskHealth;
  readonly hasLeader: boolean;
}

const reconnect =
  'Start the missing replicas, or check their addresses, the network and the cluster key. ' +
  'If a disk is lost for good, start its replica with an empty data folder.';

const chooseLog =
  'Decide which log counts, stop all replicas of the other, move their data folders away, and restart them.';

/** Tells an operator why a replica has no leader or takes no part, and what to do. */
export function describeReplicaProblem(circumstances: ReplicaCircumstances): string | undefined {
  const { state, recovery, foreign, isMember, isVoter, isStranger, disk, hasLeader } = circumstances;
  if (foreign.length > 0) {
    return (
      `This replica has a different log than ${foreign.join(' and ')}, so they refuse each other. ` +
      `Both logs keep their data. ${chooseLog}`
    );
  }
  if (isStranger) {
    return (
      'The other replicas have started a new log without this one, which has entries of its own and ' +
      `does not join them. ${chooseLog}`
    );
  }
  if (!isMember) {
    return (
      'This replica is not a member of the group. Stop it, or add it with: ' +
      `npx holdfast members <service> add ${state.id}`
    );
  }
  if (disk.isOverdue) return disk.problem;
  if (disk.isFull)
    return 'The disk is full, so this replica cannot vote or store entries. Free some space.';
  if (recovery?.isInProgress === true) return describeRecovery(recovery, circumstances);
  if (!hasLeader) return describeMissingLeader(circumstances);
  if (!isVoter) {
    return 'This replica is not a voter. If it is being added, it becomes one when it has copied the log.';
  }
  return recovery?.isReady === false
    ? 'This replica is copying the log, and is ready when it has it.'
    : undefined;
}

function describeRecovery(recovery: ReplicaRecovery, { state, linked }: ReplicaCircumstances): string {
  const { awaited, condition, blockingNeighbour } = recovery;
  if (blockingNeighbour !== undefined) {
    return (
      `Replica ${state.id} has no data, and refuses to begin a new log ` +
      `beside the one in ${blockingNeighbour}. ` +
      'If the ids have changed, give every replica its former one, which ends the name of its folder. ' +
      'If that folder belongs to another member, start that member. ' +
      'To begin a new log, move that folder away and restart this replica.'
    );
  }
  if (awaited.length === 0) {
    return 'This replica takes no part until it has recorded a loss of data. If this lasts, check its disk.';
  }

  const why = condition === 'doubted' ? 'may have lost data' : 'is starting';
  const sentences = [
    `This replica ${why}, and takes no part while it waits for ${listMembers(awaited)}.`,
    reconnect,
  ];
  if (state.isBlank) {
    sentences.push(
      'If this is the first start, start all replicas, and only then wait for them to be ready.',
    );
  }
  if (condition === 'doubted' && awaited.some(({ address }) => linked.has(address))) {
    sentences.push('If this replica has a new address, restart the others with it in their lists.');
  }
  if (recovery.awaitsListedReplica) {
    sentences.push('If a listed replica has been removed, restart this one without it in the list.');
  }
  return sentences.join(' ');
}

function describeMissingLeader({ state, recovery, linked, misplaced }: ReplicaCircumstances): string {
  if (misplaced.length > 0) {
    return (
      `There is no leader, and this replica ignores ${listMembers(misplaced)}, because it knows another ` +
      'address for that id. Stop an old machine, or restart this replica with the new address in its list.'
    );
  }

  const { id, membership, log } = state;
  const isReachable = (voter: Member): boolean => voter.id === id || linked.has(voter.address);
  const unreachable = membership.voters.filter((voter) => !isReachable(voter));
  const missing = listMembers(unreachable);
  if (!membership.isMajority(isReachable)) {
    return `There is no leader: this replica cannot reach ${missing}, and so has no majority. ${reconnect}`;
  }

  const floor = recovery?.floor;
  const isBelowFloor = floor !== undefined && compareLogPositions(log.last, floor) < 0;
  if (isBelowFloor && unreachable.length > 0) {
    return (
      `There is no leader: this replica may have lost entries up to ${floor.index}, votes only for a ` +
      `replica that has them, and cannot reach ${missing}. ${reconnect}`
    );
  }

  return (
    'This replica reaches a majority, but hears from no leader. If this lasts, read the status of the ' +
    'others: they may be waiting for a missing replica, or have removed or replaced this one.'
  );
}

function listMembers(members: readonly Member[]): string {
  return members.map(({ id, address }) => `replica ${id} at ${address}`).join(' and ');
}
