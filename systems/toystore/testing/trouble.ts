import { setTimeout } from 'node:timers/promises';
import type { ServiceProcess } from 'holdfast/service/testing';
import { must, type Prng } from 'holdfast/std';
import type { ToystoreUnderTest } from './toystore.ts';

/** The share of faults that hit the leader, whose loss stalls all clients. */
const leaderShare = 0.7;

export interface FaultInjectionOptions {
  readonly prng: Prng;
  readonly forMs: number;
  readonly everyMs: number;
  /** Injects a fault into a replica, and resolves when the replica has recovered. */
  readonly befall: (replica: ServiceProcess) => Promise<void>;
}

/** Periodically injects a fault into one replica at a time. Resolves to how often it hit the leader. */
export async function injectFaultsPeriodically(
  store: ToystoreUnderTest,
  options: FaultInjectionOptions,
): Promise<number> {
  const { prng, forMs, everyMs, befall } = options;
  const endMs = performance.now() + forMs;
  let leaders = 0;
  while (performance.now() + everyMs <= endMs) {
    const nextMs = performance.now() + everyMs;
    const leader = await store.leader();
    const isLeader = leader !== undefined && prng.chance(leaderShare);
    const others = store.replicas.filter((each) => each !== leader);
    if (isLeader) leaders += 1;
    await befall(isLeader ? leader : must(others[prng.below(others.length)], 'another replica'));
    await setTimeout(Math.max(0, nextMs - performance.now()));
  }
  return leaders;
}

/** Kills a replica with -9 and restarts it. Resolves when it counts towards the quorum again. */
export async function killAndRestart(replica: ServiceProcess): Promise<void> {
  await replica.kill();
  await replica.start();
  await replica.line(/ recovered /);
}

/** Returns a fault that sends SIGSTOP, then SIGCONT after `forMs`. */
export function createProcessPauseFault(forMs: number): (process: ServiceProcess) => Promise<void> {
  return async (process) => {
    process.pause();
    await setTimeout(forMs);
    process.resume();
  };
}
