import { servicesReportingMetric } from '../../core/services.ts';
import type { InstanceRow } from '../../wire.ts';
import type { ConsoleSnapshot } from '../live/past.ts';

/** Instances of a service that replicate the same state, according to their protocol metrics. */
export interface ReplicaGroup {
  readonly service: string;
  readonly replicas: readonly InstanceRow[];
}

/**
 * Finds the causal stores, replicated logs or databases. An instance without metrics is included if others of
 * its service report them.
 */
export function replicaGroupsOf(
  instances: readonly InstanceRow[],
  protocol: 'store' | 'log' | 'db',
): ReplicaGroup[] {
  return [...Map.groupBy(instances, ({ service }) => service)]
    .filter(([, replicas]) => servicesReportingMetric(replicas, `${protocol}.`).length > 0)
    .map(([service, replicas]) => ({ service, replicas }));
}

/** A replica group, and the console snapshot that is being displayed. */
export interface ReplicaGroupProps extends ReplicaGroup {
  readonly shown: ConsoleSnapshot;
}

/** Names a peer by its instance if known, and otherwise by the port that distinguishes it on a machine. */
export function peerDisplayNameOf(peer: string, all: readonly InstanceRow[]): string {
  const meant = all.find(
    ({ instance, port }) => peer.endsWith(`:${port}`) || instance.endsWith(`-${peer}`),
  );
  return meant?.instance ?? peer;
}

/** Returns a replica's metric for each peer: `log.lag 2`. */
export function replicaMetricByPeer(
  { protocol }: InstanceRow,
  name: string,
): (readonly [peer: string, value: number])[] {
  return Object.entries(protocol).flatMap(([key, value]) =>
    key.startsWith(`${name} `) ? [[key.slice(name.length + 1), value] as const] : [],
  );
}

/** The number of records that a replica has, by writer and incarnation. Empty while it does not respond. */
export type VersionVector = ReadonlyMap<string, number>;

export const versionVectorOf = (replica: InstanceRow | undefined): VersionVector =>
  new Map(replica === undefined ? [] : replicaMetricByPeer(replica, 'store.applied'));

/**
 * Counts the writes of an incarnation that some replica had at an earlier time and that the given replica
 * still lacks.
 */
export function replicaMissingWriteCount(
  vector: VersionVector,
  earlier: readonly VersionVector[],
  incarnation: string,
): number {
  if (vector.size === 0) return 0;
  return Math.max(
    0,
    ...earlier.map((each) => (each.get(incarnation) ?? 0) - (vector.get(incarnation) ?? 0)),
  );
}

/** Names the replica of an incarnation such as `127.0.0.1:8090 4f1c`. */
export const replicaNameOf = (incarnation: string, all: readonly InstanceRow[]): string =>
  peerDisplayNameOf(incarnation.split(' ')[0] ?? '', all);

/** Returns all incarnations that any replica knows, ordered by the replica that they belong to. */
export function knownReplicaIncarnations(
  vectors: readonly VersionVector[],
  all: readonly InstanceRow[],
): string[] {
  const placeOf = (incarnation: string): number =>
    all.findIndex(({ instance }) => instance === replicaNameOf(incarnation, all));
  const incarnations = new Set(vectors.flatMap((vector) => [...vector.keys()]));
  return [...incarnations].toSorted().toSorted((a, b) => placeOf(a) - placeOf(b));
}
