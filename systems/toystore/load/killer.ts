import { setTimeout } from 'node:timers/promises';
import { describeError, must, Prng } from 'holdfast/std';
import type { LoadContext, RunningInstance } from 'holdfast/topology';
import { limits } from './limits.ts';
import { isConnectedReplica, leaderOf } from './replicas.ts';

export interface ReplicaKill {
  readonly atMs: number;
  readonly instance: string;
  readonly wasLeader: boolean;
}

/** The fraction of the kills that target the leader. Losing the leader stalls all clients. */
const leaderShare = 0.6;

/**
 * Kills a replica periodically until stopped, and `holdfast up` restarts it. It waits for each to return
 * before killing another, because the order service tolerates only the loss of a minority.
 */
export async function killReplicasPeriodically(
  context: LoadContext,
  replicas: readonly RunningInstance[],
  everyS: number,
  stopped: AbortSignal,
): Promise<ReplicaKill[]> {
  const prng = new Prng(Date.now());
  const kills: ReplicaKill[] = [];
  try {
    while (await passed(everyS * 1_000, stopped)) {
      while (!(await areAllUp(replicas))) if (!(await passed(limits.pollMs, stopped))) return kills;
      const leader = await leaderOf(replicas);
      const others = replicas.filter((each) => each !== leader);
      const victim =
        leader !== undefined && prng.chance(leaderShare)
          ? leader
          : must(others[prng.below(others.length)], 'another replica');
      const atMs = performance.now();
      await context.kill(victim.name);
      kills.push({ atMs, instance: victim.name, wasLeader: victim === leader });
    }
  } catch (error) {
    context.complain(`No more replicas are killed: ${describeError(error)}`);
  }
  return kills;
}

async function areAllUp(replicas: readonly RunningInstance[]): Promise<boolean> {
  return (await Promise.all(replicas.map(isConnectedReplica))).every(Boolean);
}

/** Waits for `ms`. Resolves to false if it was stopped meanwhile. */
async function passed(ms: number, stopped: AbortSignal): Promise<boolean> {
  await setTimeout(ms, undefined, { signal: stopped }).catch(() => {});
  return !stopped.aborted;
}
