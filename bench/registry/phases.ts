import { setTimeout as pass } from 'node:timers/promises';
import type { MeasuredProcess } from '../measure/child.ts';
import type { RegistryCandidate } from './candidates.ts';
import type { RegistryLoadGenerator } from './load.ts';
import { nowUs, type TcpTrafficTotals } from './messages.ts';
import {
  type ChangePropagationLatency,
  checkWatcherAccuracy,
  type WatcherAccuracyReport,
} from './verdict.ts';

export const registryBenchRoundCount = 3;
export const registryInstanceCounts = [250, 500, 1_000] as const;
export const registryWatcherCount = 50;
/** The target rate of changes, and a rate high enough to separate the cost of a change from the idle cost. */
export const instanceChangeRatesPerS = [10, 100] as const;
export const measurementWindowMs = 8_000;
/** The minimum interval between an instance's changes, which is longer than an outage here. */
const betweenOwnChangesS = 4;
/** Time for the last change to reach the watchers. */
const arriveMs = 500;

/** The cost of heartbeats per second, over one window. `cpuShare` is a share of one core. */
export interface HeartbeatCost {
  readonly instances: number;
  readonly requests: number;
  readonly bytes: number;
  readonly cpuShare: number;
}

export interface ChangePropagationCost {
  readonly perS: number;
  readonly cpuShare: number;
  /** The CPU share of all watcher processes. */
  readonly watchersCpuShare: number;
  readonly bytesPerWatcherAndChange: number;
  readonly latencies: readonly ChangePropagationLatency[];
}

export interface RegistryMeasurements {
  readonly heartbeats: readonly HeartbeatCost[];
  /** The idle cost, with all instances and watchers connected and no changes. */
  readonly quiet: { readonly cpuShare: number; readonly bytesPerWatcherAndS: number };
  readonly changes: readonly ChangePropagationCost[];
  readonly memoryMib: number;
  readonly verdict: WatcherAccuracyReport;
}

export async function measureRegistryCandidate({
  server,
  load,
}: RegistryCandidate): Promise<RegistryMeasurements> {
  const heartbeats: HeartbeatCost[] = [];
  for (const size of registryInstanceCounts) {
    await load.announce(size);
    heartbeats.push(await measureHeartbeats(server, load));
  }
  await load.watch(registryWatcherCount);
  const quiet = await measureWindow(server, load, () => pass(measurementWindowMs));
  const bytesPerWatcherAndS = quiet.received / registryWatcherCount / quiet.seconds;
  const windows: Window[] = [];
  for (const perS of instanceChangeRatesPerS) {
    windows.push(
      await measureWindow(server, load, async () => {
        await generateInstanceChanges(load, perS, measurementWindowMs);
        await pass(arriveMs);
      }),
    );
  }
  const verdict = checkWatcherAccuracy(
    await load.made(),
    (await load.seen()).flatMap((answer) => answer.watchers),
  );
  const changes = windows.map((window, at) => {
    const perS = instanceChangeRatesPerS[at] as number;
    const keepAliveBytes = bytesPerWatcherAndS * registryWatcherCount * window.seconds;
    const changeBytes =
      (window.received - keepAliveBytes) / registryWatcherCount / ((perS * measurementWindowMs) / 1_000);
    const latencies = latenciesInTimeRange(verdict.latencies, window.fromUs, window.toUs);
    return { perS, ...window, bytesPerWatcherAndChange: changeBytes, latencies };
  });
  const { cpuShare } = quiet;
  return {
    ...{ heartbeats, quiet: { cpuShare, bytesPerWatcherAndS }, changes },
    ...{ memoryMib: server.memoryMib(), verdict },
  };
}

export function latenciesInTimeRange(
  latencies: readonly ChangePropagationLatency[],
  fromUs: number,
  toUs: number,
): readonly ChangePropagationLatency[] {
  return latencies.filter(({ madeUs }) => madeUs >= fromUs && madeUs <= toUs);
}

async function measureHeartbeats(
  server: MeasuredProcess,
  load: RegistryLoadGenerator,
): Promise<HeartbeatCost> {
  // Wait out the burst of registrations, so that only renewals are measured.
  await pass(1_000);
  const before = await load.announcersTraffic();
  const cpuUs = server.cpuUs();
  const fromUs = nowUs();
  await pass(measurementWindowMs);
  const tookUs = nowUs() - fromUs;
  const cpuShare = (server.cpuUs() - cpuUs) / tookUs;
  const after = await load.announcersTraffic();
  const perS = (count: (traffic: TcpTrafficTotals) => number) =>
    ((count(after) - count(before)) * 1e6) / tookUs;
  return {
    instances: load.instances,
    requests: perS(({ requests }) => requests),
    bytes: perS(({ sentBytes, receivedBytes }) => sentBytes + receivedBytes),
    cpuShare,
  };
}

interface Window {
  readonly cpuShare: number;
  readonly watchersCpuShare: number;
  readonly received: number;
  readonly seconds: number;
  readonly fromUs: number;
  readonly toUs: number;
}

async function measureWindow(
  server: MeasuredProcess,
  load: RegistryLoadGenerator,
  during: () => Promise<void>,
): Promise<Window> {
  const before = await load.watchersTraffic();
  const [cpuUs, watchersUs, fromUs] = [server.cpuUs(), load.watchersCpuUs(), nowUs()];
  await during();
  const toUs = nowUs();
  const cpuShare = (server.cpuUs() - cpuUs) / (toUs - fromUs);
  const watchersCpuShare = (load.watchersCpuUs() - watchersUs) / (toUs - fromUs);
  const received = (await load.watchersTraffic()).receivedBytes - before.receivedBytes;
  return { cpuShare, watchersCpuShare, received, seconds: (toUs - fromUs) / 1e6, fromUs, toUs };
}

/** Makes `perS` changes per second, choosing the instances round-robin. */
export async function generateInstanceChanges(
  load: RegistryLoadGenerator,
  perS: number,
  forMs: number,
): Promise<void> {
  const changing = Math.min(load.instances, perS * betweenOwnChangesS);
  const apart = Math.floor(load.instances / changing);
  const startedMs = performance.now();
  const orders: Promise<void>[] = [];
  for (let change = 0; (change * 1_000) / perS < forMs; change++) {
    await pass(Math.max(0, startedMs + (change * 1_000) / perS - performance.now()));
    orders.push(load.change((change % changing) * apart));
  }
  await Promise.all(orders);
}
