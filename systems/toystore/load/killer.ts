import { setTimeout } from 'node:timers/promises';
import { must, type Prng } from 'holdfast/std';
import type { RunningInstance } from 'holdfast/topology';
import { limits } from './limits.ts';
import { leaderOf, takesPart } from './replicas.ts';

export interface Kill {
  readonly atMs: number;
  readonly instance: string;
  readonly wasLeader: boolean;
}

export interface KillerOptions {
  readonly replicas: readonly RunningInstance[];
  readonly everyMs: number;
  readonly prng: Prng;
  readonly kill: (instance: string) => Promise<void>;
  readonly stopped: AbortSignal;
}

/** The leader's share of the kills. Losing it stalls all clients. */
const leaderShare = 0.6;

/**
 * Kills a replica periodically until stopped, and `holdfast up` restarts it. It waits for each to return
 * before killing another, because the order service tolerates only the loss of a minority.
 */
export async function killNowAndThen(options: KillerOptions, done: (kill: Kill) => void): Promise<void> {
  const { replicas, everyMs, prng, kill, stopped } = options;
  while (await passed(everyMs, stopped)) {
    while (!(await areAllThere(replicas))) if (!(await passed(limits.pollMs, stopped))) return;
    const leader = await leaderOf(replicas);
    const others = replicas.filter((each) => each !== leader);
    const victim =
      leader !== undefined && prng.chance(leaderShare)
        ? leader
        : must(others[prng.below(others.length)], 'another replica');
    const atMs = performance.now();
    await kill(victim.name);
    done({ atMs, instance: victim.name, wasLeader: victim === leader });
  }
}

async function areAllThere(replicas: readonly RunningInstance[]): Promise<boolean> {
  return (await Promise.all(replicas.map(takesPart))).every(Boolean);
}

/** Waits for `ms`. Resolves to false if it was stopped meanwhile. */
async function passed(ms: number, stopped: AbortSignal): Promise<boolean> {
  await setTimeout(ms, undefined, { signal: stopped }).catch(() => {});
  return !stopped.aborted;
}
