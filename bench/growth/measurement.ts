import { SimulatedStoreClientStats, SimulatedStoreClients } from './clients.ts';
import { SimulatedStoreCluster, type SimulatedStoreClusterOptions } from './cluster.ts';
import { type LinkTrafficByCategory, subtractLinkTraffic } from './traffic.ts';

/** The parameters that are varied. */
export interface StoreScalingParameters {
  readonly replicas: number;
  readonly clients: number;
  /** The number of replica restarts, in rotation, before the measurement. */
  readonly restarts: number;
  /** The number of replicas that must store each write durably before it is acknowledged. */
  readonly copies: number;
}

/** The parameters that are fixed. */
export interface StoreScalingWorkload {
  readonly requestsPerS: number;
  /** The share of a writing client's requests that are writes. Every second client only reads. */
  readonly writeShare: number;
  readonly keys: number;
  readonly valueCharacters: number;
  /** The warm-up before the measurement, under the same load. */
  readonly warmupMs: number;
  /** The restarts are spread over the warm-up, and stop this long before the warm-up ends. */
  readonly settledMs: number;
  readonly measuredMs: number;
  /**
   * The durations of two phases without load: `calmMs` lets replication settle, and `idleMs` is then
   * measured.
   */
  readonly calmMs: number;
  readonly idleMs: number;
  /** A final phase in which new clients only read. */
  readonly readingMs: number;
}

export interface StoreScalingMeasurement {
  readonly seed: number;
  /** The size in bytes of each token that a client received. */
  readonly tokens: readonly number[];
  readonly readersTokens: readonly number[];
  /** The maximum number of incarnations in a token. */
  readonly entriesMax: number;
  readonly reads: number;
  readonly writes: number;
  readonly failures: number;
  /** Traffic on all links during the measurement. */
  readonly bytes: LinkTrafficByCategory;
  readonly counts: LinkTrafficByCategory;
  readonly idleBytes: LinkTrafficByCategory;
  /** Traffic on all links during the whole run, which is used to verify the counters. */
  readonly total: {
    readonly bytes: LinkTrafficByCategory;
    readonly counts: LinkTrafficByCategory;
    readonly written: number;
  };
  /**
   * The number of incarnations in a replica's version vector, and the number of incarnation pairs whose
   * replication progress it tracks (its claims).
   */
  readonly origins: number;
  readonly claimPairs: number;
  readonly traceHash: string;
}

/**
 * Runs one measurement: the cluster warms up under load, is measured, goes idle, and finally serves only
 * reads.
 */
export function measureStoreScalingRun(
  setting: StoreScalingParameters,
  load: StoreScalingWorkload,
  seed: number,
  onApplying?: SimulatedStoreClusterOptions['onApplying'],
): StoreScalingMeasurement {
  const cluster = new SimulatedStoreCluster({ replicas: setting.replicas, seed, onApplying });
  const { simulation, traffic } = cluster;
  cluster.untilEqual();
  const { clients: count, copies } = setting;
  const clients = new SimulatedStoreClients({ cluster, clients: count, seed, copies, ...load });
  restartInTurn(cluster, clients, setting.restarts, load.warmupMs - load.settledMs);
  simulation.runFor(load.warmupMs);

  const seen = new SimulatedStoreClientStats();
  clients.observations = seen;
  const [bytesBefore, countsBefore] = [traffic.bytes, traffic.counts];
  simulation.runFor(load.measuredMs);
  const bytes = subtractLinkTraffic(traffic.bytes, bytesBefore);
  const counts = subtractLinkTraffic(traffic.counts, countsBefore);
  clients.stop();

  simulation.runFor(load.calmMs);
  const idleBefore = traffic.bytes;
  simulation.runFor(load.idleMs);
  const idleBytes = subtractLinkTraffic(traffic.bytes, idleBefore);
  cluster.untilEqual();

  const readers = new SimulatedStoreClients({
    cluster,
    clients: count,
    seed: seed + 1,
    copies,
    ...load,
    writeShare: 0,
  });
  simulation.runFor(load.readingMs);
  readers.stop();
  const { reads, writes, failures, tokenBytes: tokens } = seen;
  return {
    seed,
    tokens,
    readersTokens: readers.observations.tokenBytes,
    entriesMax: Math.max(seen.tokenEntriesMax, readers.observations.tokenEntriesMax),
    reads,
    writes,
    failures: failures + readers.observations.failures,
    bytes,
    counts,
    idleBytes,
    total: { bytes: traffic.bytes, counts: traffic.counts, written: traffic.written },
    origins: cluster.origins,
    claimPairs: cluster.claimPairs,
    traceHash: simulation.traceHash(),
  };
}

function restartInTurn(
  cluster: SimulatedStoreCluster,
  clients: SimulatedStoreClients,
  restarts: number,
  withinMs: number,
): void {
  for (let restart = 0; restart < restarts; restart++) {
    const replica = restart % cluster.size;
    cluster.simulation.after((restart * withinMs) / restarts, () => {
      cluster.restart(replica);
      clients.giveUpAt(replica);
    });
  }
}
