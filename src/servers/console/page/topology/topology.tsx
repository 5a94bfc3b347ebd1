import { isPlatformServer } from '../../core/services.ts';
import { InstanceTable } from '../instances/instance-table.tsx';
import { useDisplayedInstances, useDisplayedSnapshot } from '../live/past.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { HealthDot, healthLabel, healthStates, instanceHealthOf } from '../parts/health.tsx';
import { Link } from '../parts/link.tsx';
import { useUrlSearchParams, withQueryParameter } from '../place.ts';
import { ServiceMap } from './service-map.tsx';

/** The screen with the service map. */
export function TopologyScreen() {
  const shown = useDisplayedSnapshot();
  const chosen = useUrlSearchParams().get('service') ?? undefined;
  const atMs = shown?.atMs ?? 0;
  const instances = useDisplayedInstances();
  const platform = instances.filter(isPlatformServer);
  return (
    <>
      <Heading title="Topology">
        <Legend />
      </Heading>
      {shown === undefined ? (
        <EmptyState title="Loading the process list." />
      ) : (
        <ServiceMap shown={shown} chosen={chosen} />
      )}
      {platform.length > 0 && (
        <p className="servants">
          {platform.map((row) => (
            <Link key={row.instance} to={withQueryParameter('service', row.service)}>
              <HealthDot health={instanceHealthOf(row, atMs)} /> {row.instance}
              <span className="unseen"> {healthLabel(instanceHealthOf(row, atMs))}</span>
            </Link>
          ))}
        </p>
      )}
      {chosen !== undefined && (
        <section className="drawer" aria-label={`Instances of ${chosen}`}>
          <header>
            <h2>{chosen}</h2>
            <Link to={`/?service=${chosen}`}>Charts</Link>
            <Link to={`/logs?service=${chosen}`}>Logs</Link>
            <Link to={`/requests?service=${chosen}`}>Requests</Link>
            <Link to={withQueryParameter('service', undefined)} className="close">
              Close
            </Link>
          </header>
          <InstanceTable rows={instances.filter(({ service }) => service === chosen)} atMs={atMs} />
        </section>
      )}
    </>
  );
}

function Legend() {
  return (
    <p className="legend">
      {healthStates.map((health) => (
        <span key={health}>
          <HealthDot health={health} /> {healthLabel(health)}
        </span>
      ))}
      <span>labels: requests/s, p99 latency, error rate</span>
    </p>
  );
}
