import { setTimeout as pass } from 'node:timers/promises';
import { limits } from 'holdfast/registry';
import { type RegistryCandidate, startHoldfastRegistryUnderTest, startRegistry } from './candidates.ts';
import type { RegistryLoadGenerator } from './load.ts';
import { nowUs, type WatcherObservationsResponse, type WatchRevisionCounts } from './messages.ts';
import { generateInstanceChanges, registryInstanceCounts, registryWatcherCount } from './phases.ts';
import {
  checkWatcherAccuracy,
  hasNoWatcherErrors,
  type RegistryOutage,
  type WatcherAccuracyReport,
} from './verdict.ts';

const beforeMs = 5_000;
const afterMs = 12_000;
const changesPerS = 10;
/** All lists must be correct this long after an outage. A longer delay indicates a fault. */
const exactMsMax = 40_000;

export interface RegistryRecoveryResults {
  readonly verdict: WatcherAccuracyReport;
  readonly streams: WatchRevisionCounts;
  readonly killedUs: number;
  /** When the last watcher or instance reconnected to the registry. */
  readonly allBackUs: number;
  /** From the kill to the new process being ready. */
  readonly awayMs: number;
  /** The time from the last change until every list is correct, checked once a second. */
  readonly exactAfterMs: number;
  /** The CPU time of the restarted registry, from its start until every watcher's list is correct. */
  readonly cpuMs: number;
}

/**
 * Kills the registry while instances make ten changes per second, restarts it on the same port, and measures
 * the recovery.
 */
export async function measureRegistryRecovery(): Promise<RegistryRecoveryResults> {
  const candidate = await startHoldfastRegistryUnderTest();
  const { load } = candidate;
  let { server } = candidate;
  try {
    await load.announce(registryInstanceCounts.at(-1) as number);
    await load.watch(registryWatcherCount);
    // Use one schedule of changes, so that each instance's changes stay spaced apart.
    const changing = generateInstanceChanges(load, changesPerS, beforeMs + afterMs);
    await pass(beforeMs);
    const fromUs = nowUs();
    await server.stop();
    server = await startRegistry(server.port);
    const backUs = nowUs();
    await changing;
    const outage = { fromUs, listedUs: await listedAgain(load, backUs), settleUs: settleMs * 1_000 };
    const lastUs = nowUs();
    const { verdict, streams, openedUs } = await untilExact({ ...candidate, server }, outage);
    const [awayMs, exactAfterMs] = [(backUs - fromUs) / 1_000, (nowUs() - lastUs) / 1_000];
    const allBackUs = Math.max(openedUs, ...outage.listedUs.values());
    const cpuMs = server.cpuUs() / 1_000;
    return { verdict, streams, killedUs: fromUs, allBackUs, awayMs, exactAfterMs, cpuMs };
  } finally {
    await load.stop();
    await server.stop();
  }
}

/**
 * Returns the time at which each instance was listed again. For an instance that noticed no failure, it uses
 * the latest time of its next lease renewal.
 */
async function listedAgain(
  load: RegistryLoadGenerator,
  backUs: number,
): Promise<ReadonlyMap<number, number>> {
  const renewedUs = backUs + (limits.renewMsMax + limits.requestTimeoutMs) * 1_000;
  const all = await load.listed();
  return new Map(
    all.map(({ index, atUs = Number.POSITIVE_INFINITY }) => [index, atUs === 0 ? renewedUs : atUs]),
  );
}

/** The longer of the registry's warm-up and the keep-alives that a watcher waits for after reconnecting. */
const settleMs = Math.max(
  limits.warmingMs,
  (limits.confirmBeats + 1) * (limits.keepAliveMs + limits.tickMs),
);

async function untilExact(
  { load }: RegistryCandidate,
  outage: RegistryOutage,
): Promise<Pick<RegistryRecoveryResults, 'verdict' | 'streams'> & { readonly openedUs: number }> {
  const made = await load.made();
  const startedMs = performance.now();
  for (;;) {
    await pass(1_000);
    const responses = await load.seen();
    const verdict = checkWatcherAccuracy(
      made,
      responses.flatMap((response) => response.watchers),
      outage,
    );
    if (!hasNoWatcherErrors(verdict) && performance.now() - startedMs < exactMsMax) continue;
    const streams = { changes: 0, outOfOrder: 0, expired: 0, unexplained: 0 };
    for (const { streams: own } of responses) {
      streams.changes += own?.changes ?? 0;
      streams.outOfOrder += own?.outOfOrder ?? 0;
      streams.expired += own?.expired ?? 0;
      streams.unexplained += own?.unexplained ?? 0;
    }
    return { verdict, streams, openedUs: Math.max(...responses.flatMap(openedUsOf)) };
  }
}

const openedUsOf = ({ watchers: all }: WatcherObservationsResponse): number[] =>
  all.map(({ openedUs }) => openedUs);
