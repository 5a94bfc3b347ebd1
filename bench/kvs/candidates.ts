import { startEtcd } from './stores/etcd.ts';
import { startKvs } from './stores/kvs.ts';
import { startRedis } from './stores/redis.ts';
import type { StoreServerCluster } from './stores/store.ts';
import type { StoreLoadTarget } from './wire.ts';

export type KeyValueOperation = 'put' | 'get';

/** A store and the protocol used to access it. */
export interface KeyValueStoreCandidate {
  readonly name: string;
  readonly store: StoreServerCluster;
  readonly target: StoreLoadTarget;
  readonly operations: readonly KeyValueOperation[];
  /** Requests in flight share one connection to each server, as those of one gRPC client do. */
  readonly sharesConnections?: boolean;
}

export interface BenchmarkedStores {
  readonly kvs: StoreServerCluster;
  readonly etcd: StoreServerCluster;
  readonly redis: StoreServerCluster;
}

export async function startBenchmarkedStores(folder: string): Promise<BenchmarkedStores> {
  const started: StoreServerCluster[] = [];
  const keep = async (store: Promise<StoreServerCluster>): Promise<StoreServerCluster> => {
    started.push(await store);
    return store;
  };
  try {
    return {
      kvs: await keep(startKvs(folder)),
      etcd: await keep(startEtcd(folder)),
      redis: await keep(startRedis(folder)),
    };
  } catch (error) {
    await Promise.all(started.map((store) => store.stop()));
    throw error;
  }
}

export const storeCandidateNames = {
  kvs: 'kvs',
  kvsDurable: 'kvs, copies 2',
  kvsCausal: 'kvs, with causal metadata',
  kvsDurableCausal: 'kvs, copies 2, with causal metadata',
  kvsAlone: 'kvs, copies 1',
  etcdHttp: 'etcd, HTTP',
  etcdGrpc: 'etcd, gRPC',
  etcdGrpcShared: 'etcd, gRPC, one connection per server',
  redis: 'Redis, appendfsync always',
} as const;

export function keyValueStoreCandidates({
  kvs,
  etcd,
  redis,
}: BenchmarkedStores): readonly KeyValueStoreCandidate[] {
  const toKvs = (options: Pick<StoreLoadTarget, 'copies' | 'isCausal'> = {}): StoreLoadTarget => ({
    protocol: 'kvs',
    addresses: kvs.addresses,
    ...options,
  });
  const toEtcd = (protocol: 'etcd-json' | 'etcd-grpc'): StoreLoadTarget => ({
    protocol,
    addresses: etcd.addresses,
  });
  const both: readonly KeyValueOperation[] = ['put', 'get'];
  return [
    { name: storeCandidateNames.kvsDurable, store: kvs, target: toKvs({ copies: 2 }), operations: ['put'] },
    { name: storeCandidateNames.kvs, store: kvs, target: toKvs(), operations: ['get'] },
    { name: storeCandidateNames.etcdHttp, store: etcd, target: toEtcd('etcd-json'), operations: both },
    { name: storeCandidateNames.etcdGrpc, store: etcd, target: toEtcd('etcd-grpc'), operations: both },
    {
      ...{ name: storeCandidateNames.etcdGrpcShared, store: etcd, target: toEtcd('etcd-grpc') },
      ...{ operations: both, sharesConnections: true },
    },
    {
      ...{ name: storeCandidateNames.kvsDurableCausal, store: kvs },
      ...{ target: toKvs({ copies: 2, isCausal: true }), operations: ['put'] },
    },
    {
      name: storeCandidateNames.kvsCausal,
      store: kvs,
      target: toKvs({ isCausal: true }),
      operations: ['get'],
    },
    { name: storeCandidateNames.kvsAlone, store: kvs, target: toKvs({ copies: 1 }), operations: ['put'] },
    {
      ...{ name: storeCandidateNames.redis, store: redis, operations: both },
      target: { protocol: 'redis', addresses: redis.addresses, keyDigits: 12 },
    },
  ];
}
