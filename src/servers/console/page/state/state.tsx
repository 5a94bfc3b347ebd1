import type { InstanceRow } from '../../wire.ts';
import { limits } from '../limits.ts';
import { useObservable } from '../live/cell.ts';
import type { ConsoleSnapshot } from '../live/past.ts';
import {
  chartStartTimeMs,
  consoleSnapshotsBetween,
  displayedTimeMs,
  useDisplayedInstances,
  useDisplayedSnapshot,
} from '../live/past.ts';
import { Chart } from '../parts/chart.tsx';
import { formatCount } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { HealthDot, instanceHealthOf } from '../parts/health.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { DatabaseServersTable } from './database-table.tsx';
import { ReplicaKeyLookup } from './key-lookup.tsx';
import {
  peerDisplayNameOf,
  type ReplicaGroupProps,
  replicaGroupsOf,
  replicaMetricByPeer,
} from './replicas.ts';
import { VersionVectorTable } from './vectors.tsx';

type Column = readonly [title: string, read: (replica: InstanceRow) => string];

/** Formats a protocol metric. `none` is shown if a responding instance does not report it. */
const metric =
  (name: string, none?: number) =>
  ({ protocol, isSilent }: InstanceRow): string => {
    const value = protocol[name] ?? (isSilent ? undefined : none);
    return value === undefined ? '–' : formatCount(value);
  };

const roleOf = ({ protocol }: InstanceRow): string => {
  const leading = protocol['log.leading'];
  return leading === undefined ? '–' : leading === 1 ? 'leader' : 'follower';
};

const lags =
  (name: string, all: readonly InstanceRow[]) =>
  (replica: InstanceRow): string => {
    const behind = replicaMetricByPeer(replica, name).filter(([, value]) => value > 0);
    if (behind.length === 0) return replica.isSilent ? '–' : 'none';
    return behind.map(([peer, by]) => `${peerDisplayNameOf(peer, all)} by ${formatCount(by)}`).join(', ');
  };

/** Shows the replicated state of services, and each replica's progress. */
export function ReplicatedStateScreen() {
  const shown = useDisplayedSnapshot();
  const instances = useDisplayedInstances();
  const logs = replicaGroupsOf(instances, 'log');
  const stores = replicaGroupsOf(instances, 'store');
  const databases = replicaGroupsOf(instances, 'db');
  return (
    <>
      <Heading title="State" />
      {logs.length + stores.length + databases.length === 0 && (
        <EmptyState title="No service has a database, a causal store or a replicated log." />
      )}
      {shown &&
        databases.map((group) => <DatabaseServersTable key={group.service} {...group} shown={shown} />)}
      {shown && logs.map((group) => <ReplicatedLog key={group.service} {...group} shown={shown} />)}
      {shown && stores.map((group) => <CausalStore key={group.service} {...group} shown={shown} />)}
    </>
  );
}

const livePeers = ({ protocol }: InstanceRow): string =>
  `${protocol['store.live'] ?? '–'} of ${protocol['store.members'] ?? '–'}`;

function CausalStore({ service, replicas, shown }: ReplicaGroupProps) {
  const isLive = useObservable(displayedTimeMs) === undefined;
  return (
    <section className="replicas">
      <h2>{service}: causal store</h2>
      <ReplicaTable
        replicas={replicas}
        atMs={shown.atMs}
        columns={[
          ['Live peers', livePeers],
          ['Keys', metric('store.keys')],
          ['Tombstones', metric('store.tombstones')],
          ['Awaiting dependencies', metric('store.held')],
          ['Waiting requests', metric('store.waiting')],
        ]}
      />
      <VersionVectorTable service={service} replicas={replicas} shown={shown} />
      {isLive && <ReplicaKeyLookup service={service} />}
    </section>
  );
}

function ReplicatedLog({ service, replicas, shown }: ReplicaGroupProps) {
  const { atMs: toMs, tables } = shown;
  const fromMs = chartStartTimeMs(toMs, limits.pastMs);
  const moments = [...consoleSnapshotsBetween(fromMs, toMs), shown];
  const termAt = ({ tables: { instances } }: ConsoleSnapshot): number | null => {
    const terms = replicas.flatMap(({ instance }) => instances[instance]?.protocol['log.term'] ?? []);
    return terms.length === 0 ? null : Math.max(...terms);
  };
  return (
    <section className="replicas">
      <h2>{service}: replicated log</h2>
      <ReplicaTable
        replicas={replicas}
        atMs={toMs}
        columns={[
          ['Role', roleOf],
          ['Term', metric('log.term')],
          ['Applied index', metric('log.applied')],
          ['Last log index', metric('log.last')],
          ['Elections started', metric('log.elections', 0)],
          ['Follower lag', lags('log.lag', replicas)],
        ]}
      />
      <Chart
        title="Term"
        timesMs={moments.map(({ atMs }) => atMs)}
        series={[{ name: 'term', tone: 'data', values: moments.map(termAt) }]}
        marks={Object.values(tables.marks)}
        fromMs={fromMs}
        toMs={toMs}
        show={(term) => (Number.isInteger(term) ? formatCount(term) : '')}
        topMin={4}
        height={110}
      />
    </section>
  );
}

interface ReplicaTableProps {
  readonly replicas: readonly InstanceRow[];
  readonly atMs: number;
  readonly columns: readonly Column[];
}

function ReplicaTable({ replicas, atMs, columns }: ReplicaTableProps) {
  return (
    <ScrollableTable columns={['Replica', ...columns.map(([title]) => title)]}>
      {replicas.map((replica) => (
        <tr key={replica.instance}>
          <th scope="row">
            <HealthDot health={instanceHealthOf(replica, atMs)} /> {replica.instance}
          </th>
          {columns.map(([title, read]) => (
            <td key={title}>{read(replica)}</td>
          ))}
        </tr>
      ))}
    </ScrollableTable>
  );
}
