import path from 'node:path';
import { must } from 'holdfast/std';
import { generateKeyValueLoad } from '../kvs/load.ts';
import { requestJson } from '../kvs/stores/request.ts';
import type { StoreServerCluster } from '../kvs/stores/store.ts';
import type { StoreLoadTarget } from '../kvs/wire.ts';
import type { LoadGeneratorResult } from '../measure/contest.ts';
import { runLoadGeneratorProgram } from '../measure/load.ts';
import type { ReplicatedLogCluster } from './log-store.ts';
import { logBenchKeyCount, logBenchRunSeconds, logBenchValueBytes } from './settings.ts';

const linkLoad = path.join(import.meta.dirname, 'link-load.ts');

/** A store and the protocol used to write to it. */
export interface ReplicatedLogCandidate {
  readonly name: string;
  readonly store: StoreServerCluster;
  /** Runs a closed loop with `inFlight` concurrent writes. */
  readonly put: (inFlight: number, measuring: () => void) => Promise<LoadGeneratorResult>;
}

export const replicatedLogCandidateNames = {
  link: 'replicated log, link',
  http: 'replicated log, HTTP',
  grpc: ['etcd, gRPC', 'etcd, gRPC, shared', 'etcd, gRPC, leader', 'etcd, gRPC, leader, shared'],
  etcdHttp: ['etcd, HTTP', 'etcd, HTTP, leader'],
} as const;

const over =
  (
    protocol: StoreLoadTarget['protocol'],
    addresses: readonly string[],
    sharesConnections = false,
  ): ReplicatedLogCandidate['put'] =>
  (inFlight, measuring) =>
    generateKeyValueLoad(
      { protocol, addresses },
      {
        operation: 'put',
        keys: logBenchKeyCount,
        valueBytes: logBenchValueBytes,
        inFlight,
        seconds: logBenchRunSeconds,
        sharesConnections,
      },
      measuring,
    );

export function ownLogCandidates({
  store: log,
  linkAddresses,
}: ReplicatedLogCluster): ReplicatedLogCandidate[] {
  return [
    {
      name: replicatedLogCandidateNames.link,
      store: log,
      async put(inFlight, measuring) {
        const to = must(linkAddresses[await findLeaderIndex(log)], 'the link address of the leader');
        const words = [linkLoad, '--to', to, '--in-flight', String(inFlight)];
        return runLoadGeneratorProgram<LoadGeneratorResult>(process.execPath, words, measuring);
      },
    },
    {
      name: replicatedLogCandidateNames.http,
      store: log,
      async put(inFlight, measuring) {
        const to = must(log.addresses[await findLeaderIndex(log)], 'the address of the leader');
        return over('kvs', [to])(inFlight, measuring);
      },
    },
  ];
}

export async function replicatedLogCandidates(
  log: ReplicatedLogCluster,
  etcd: StoreServerCluster,
): Promise<readonly ReplicatedLogCandidate[]> {
  const etcdLeader = [await etcdLeaderOf(etcd)];
  const [grpc, grpcShared, grpcLeader, grpcLeaderShared] = replicatedLogCandidateNames.grpc;
  const [http, httpLeader] = replicatedLogCandidateNames.etcdHttp;
  return [
    ...ownLogCandidates(log),
    { name: grpc, store: etcd, put: over('etcd-grpc', etcd.addresses) },
    { name: grpcShared, store: etcd, put: over('etcd-grpc', etcd.addresses, true) },
    { name: grpcLeader, store: etcd, put: over('etcd-grpc', etcdLeader) },
    { name: grpcLeaderShared, store: etcd, put: over('etcd-grpc', etcdLeader, true) },
    { name: http, store: etcd, put: over('etcd-json', etcd.addresses) },
    { name: httpLeader, store: etcd, put: over('etcd-json', etcdLeader) },
  ];
}

/** The replica that leads: it may change, so it is looked up before each run. */
export async function findLeaderIndex(log: StoreServerCluster): Promise<number> {
  let leader = -1;
  const isFound = async (): Promise<boolean> => {
    const responses = await Promise.all(
      log.addresses.map((address) => requestJson(`http://${address}/leader`)),
    );
    leader = responses.findIndex(({ isLeading }) => isLeading === true);
    return leader >= 0;
  };
  await log.until(0, isFound, leaderWithinMs);
  return leader;
}

const leaderWithinMs = 30_000;

async function etcdLeaderOf(etcd: StoreServerCluster): Promise<string> {
  for (const address of etcd.addresses) {
    const { leader, header } = await requestJson(`http://${address}/v3/maintenance/status`, {});
    if ((header as { readonly member_id: string }).member_id === leader) return address;
  }
  throw new Error('etcd has no leader.');
}
