import { useDisplayedInstances, useDisplayedSnapshot } from '../live/past.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { instanceHealthOf } from '../parts/health.tsx';
import { Link } from '../parts/link.tsx';
import { useUrlSearchParams, withQueryParameter } from '../place.ts';
import { InstanceTable } from './instance-table.tsx';

/** Lists all processes, those of one service, or the unhealthy ones. */
export function InstancesScreen() {
  const shown = useDisplayedSnapshot();
  const query = useUrlSearchParams();
  const service = query.get('service');
  const only = query.get('only');
  const all = useDisplayedInstances();
  const rows = all.filter(
    (row) =>
      (service === null || row.service === service) &&
      (only !== 'troubled' || instanceHealthOf(row, shown?.atMs ?? 0) !== 'ready'),
  );
  return (
    <>
      <Heading title="Instances">
        <p className="scope">
          {service ?? (only === 'troubled' ? 'Unhealthy instances' : `${all.length} processes`)}
          {(service !== null || only !== null) && <Link to="/instances">Show all</Link>}
          {only === null && service === null && (
            <Link to={withQueryParameter('only', 'troubled')}>Unhealthy only</Link>
          )}
        </p>
      </Heading>
      {shown === undefined ? (
        <EmptyState title="Loading the process list." />
      ) : rows.length === 0 ? (
        <EmptyState
          title={only === 'troubled' ? 'All instances are healthy.' : `${service} has no instances.`}
        />
      ) : (
        <InstanceTable rows={rows} atMs={shown.atMs} />
      )}
    </>
  );
}
