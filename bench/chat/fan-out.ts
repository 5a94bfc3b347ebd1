import {
  median,
  rotateCandidatesForRound,
  runBenchmarkRounds,
  type ThroughputSample,
} from '../measure/rounds.ts';
import type { ChatServerCandidate } from './candidates.ts';
import type { ChatDeliveryStats, ChatMembersProcess } from './members.ts';
import {
  type ChatRoomWorkload,
  chatBenchRoundCount,
  chatMeasurementMs,
  chatRoomWorkloads,
  latencyTestCpuUtilization,
  latencyTestRoundCount,
  warmupMs,
} from './settings.ts';

/** `perS` counts deliveries, and `cpuUs` is the server's CPU time per delivery. */
export type SamplesByCandidate = ReadonlyMap<string, readonly ThroughputSample[]>;

/** Latency measured at the same CPU utilization for every candidate. */
export interface ChatDeliveryLatency {
  readonly name: string;
  /** Messages per second from all members together. */
  readonly perS: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface ChatFanOutMeasurement {
  readonly crowd: ChatRoomWorkload;
  readonly samples: SamplesByCandidate;
  readonly latencies: readonly ChatDeliveryLatency[];
}

interface Place {
  readonly candidate: ChatServerCandidate;
  readonly members: ChatMembersProcess;
}

/** Measures the cost and latency of delivering a message to every member of its room. */
export async function measureChatFanOut(
  candidates: readonly ChatServerCandidate[],
): Promise<readonly ChatFanOutMeasurement[]> {
  const all: ChatFanOutMeasurement[] = [];
  for (const crowd of chatRoomWorkloads) {
    console.log(crowd.name);
    const places = new Map<string, Place>();
    for (const candidate of candidates) {
      const members = await candidate.gather(crowd);
      places.set(candidate.name, { candidate, members });
      // Warm up the JIT.
      await members.talk({ perS: crowd.perS, forMs: warmupMs });
    }
    const samples = await runBenchmarkRounds([...places.keys()], chatBenchRoundCount, async (name) => {
      const place = places.get(name) as Place;
      return costOf(place, crowd);
    });
    all.push({ crowd, samples, latencies: await measureLatencies([...places.values()], crowd, samples) });
    await Promise.all([...places.values()].map(({ members }) => members.leave()));
  }
  return all;
}

async function costOf(
  { candidate, members }: Place,
  { perS }: ChatRoomWorkload,
): Promise<ThroughputSample> {
  const beforeUs = candidate.cpuUs();
  const { deliveries } = await members.talk({ perS, forMs: chatMeasurementMs });
  return {
    perS: deliveries / (chatMeasurementMs / 1_000),
    cpuUs: (candidate.cpuUs() - beforeUs) / deliveries,
  };
}

async function measureLatencies(
  places: readonly Place[],
  crowd: ChatRoomWorkload,
  samples: SamplesByCandidate,
): Promise<readonly ChatDeliveryLatency[]> {
  const perSOf = (name: string): number => {
    const cpuUs = median((samples.get(name) ?? []).map((sample) => sample.cpuUs));
    return Math.round((latencyTestCpuUtilization * 1e6) / (cpuUs * crowd.members));
  };
  const seen = new Map<string, ChatDeliveryStats[]>(places.map(({ candidate }) => [candidate.name, []]));
  for (let round = 1; round <= latencyTestRoundCount; round++) {
    for (const { candidate, members } of rotateCandidatesForRound(round, places)) {
      const { name } = candidate;
      seen.get(name)?.push(await members.talk({ perS: perSOf(name), forMs: chatMeasurementMs }));
    }
  }
  return [...seen].map(([name, heard]) => ({
    name,
    perS: perSOf(name),
    p50Ms: median(heard.map(({ p50Ms }) => p50Ms)),
    p99Ms: median(heard.map(({ p99Ms }) => p99Ms)),
  }));
}
