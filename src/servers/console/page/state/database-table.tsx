import { limits } from '../limits.ts';
import { consoleSnapshotsBetween } from '../live/past.ts';
import { formatCount, formatDuration, formatPercent, formatRate } from '../parts/format.ts';
import { ScrollableTable } from '../parts/table.tsx';
import { databaseServersOf } from './databases.ts';
import type { ReplicaGroupProps } from './replicas.ts';
import { SlowestStatements } from './slowest-statements.tsx';

/** The servers of a service's database. */
export function DatabaseServersTable({ service, replicas, shown }: ReplicaGroupProps) {
  const [earlier = shown] = consoleSnapshotsBetween(shown.atMs - limits.databaseReadsMs, shown.atMs);
  const servers = databaseServersOf(replicas, earlier.tables.instances);
  const total = servers.reduce((sum, { reads }) => sum + reads, 0);
  const seconds = (shown.atMs - earlier.atMs) / 1_000;
  return (
    <section className="replicas">
      <h2>{service}: database</h2>
      <ScrollableTable columns={['Server', 'Role', 'Lag', 'Bytes behind', 'Reads/s', 'Share of reads']}>
        {servers.map(({ name, roles, lagMs, lagBytes, reads }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td data-bad={roles.some((role) => role !== 'primary' && role !== 'replica') || undefined}>
              {roles.join(', ')}
            </td>
            <td data-bad={(lagMs ?? 0) >= limits.databaseLagMs || undefined}>{formatDuration(lagMs)}</td>
            <td>{lagBytes === undefined ? '–' : formatCount(lagBytes)}</td>
            <td>{seconds === 0 ? '–' : formatRate(reads / seconds)}</td>
            <td>{total === 0 ? '–' : formatPercent(reads / total)}</td>
          </tr>
        ))}
      </ScrollableTable>
      <SlowestStatements service={service} />
    </section>
  );
}
