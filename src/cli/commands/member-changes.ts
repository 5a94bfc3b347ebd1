import type { ReplicaStatusResponse } from '../../application/replicas/index.ts';
import type { Change } from '../../storage/replicated-log/index.ts';
import { commandError } from '../invocation.ts';

type Statuses = readonly ReplicaStatusResponse[];

/** Throws unless every voter responds, because a blank newcomer waits for all of them. */
export function additionOf(id: number, leader: ReplicaStatusResponse, replicas: Statuses): Change {
  const address = replicas.find((replica) => replica.id === id)?.address;
  if (address === undefined) {
    throw commandError(
      `Replica ${id} was not found. Start it first. Without a registry, give this command its address.`,
    );
  }

  const silent = voterIdsOf(leader).filter((voter) => replicas.every((replica) => replica.id !== voter));
  if (silent.length === 0) return { kind: 'add', id, address };

  throw commandError(
    `Replica ${id} cannot join until every voter responds. ` +
      `First remove those that are dead, or start them: ${silent.join(', ')}.`,
  );
}

/** Throws unless a majority of the remaining voters can acknowledge the leader's entries. */
export function removalOf(id: number, leader: ReplicaStatusResponse, replicas: Statuses): Change {
  const voters = voterIdsOf(leader).filter((voter) => voter !== id);
  const able = replicas.filter((replica) => canAcknowledge(replica, leader));
  const unable = voters.filter((voter) => able.every((replica) => replica.id !== voter));
  const losesMajority = unable.length > 0 && 2 * unable.length >= voters.length;
  if (!losesMajority) return { kind: 'remove', id };

  throw commandError(
    `Without replica ${id} no majority would be running. ` +
      `First repair or remove those that do not respond or cannot write: ${unable.join(', ')}.`,
  );
}

function voterIdsOf({ members }: ReplicaStatusResponse): number[] {
  return members.filter(({ isVoter }) => isVoter).map(({ id }) => id);
}

function canAcknowledge(replica: ReplicaStatusResponse, leader: ReplicaStatusResponse): boolean {
  const hasOtherLog = replica.logId !== undefined && replica.logId !== leader.logId;
  return replica.canWrite === true && replica.hasLeader !== false && !hasOtherLog;
}
