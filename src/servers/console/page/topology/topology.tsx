import { isServant } from '../../core/servants.ts';
import { InstanceTable } from '../instances/instance-table.tsx';
import { useCell } from '../live/cell.ts';
import { useShown } from '../live/past.ts';
import { Heading, Nothing } from '../parts/heading.tsx';
import { Dot, healthOf, healths, wordOf } from '../parts/health.tsx';
import { Way } from '../parts/way.tsx';
import { place, queryOf, withParameter } from '../place.ts';
import { ServiceMap } from './service-map.tsx';

/** The screen with the service map. */
export function Topology() {
  const shown = useShown();
  const chosen = queryOf(useCell(place)).get('service') ?? undefined;
  const { tables, atMs } = shown ?? { tables: undefined, atMs: 0 };
  const instances = Object.values(tables?.instances ?? {});
  const platform = instances.filter(isServant);
  return (
    <>
      <Heading title="Topology">
        <Legend />
      </Heading>
      {shown === undefined ? (
        <Nothing title="Loading the process list." />
      ) : (
        <ServiceMap shown={shown} chosen={chosen} />
      )}
      {platform.length > 0 && (
        <p className="servants">
          {platform.map((row) => (
            <Way key={row.instance} to={withParameter('service', row.service)}>
              <Dot health={healthOf(row, atMs)} /> {row.instance}
              <span className="unseen"> {wordOf(healthOf(row, atMs))}</span>
            </Way>
          ))}
        </p>
      )}
      {chosen !== undefined && (
        <section className="drawer" aria-label={`Instances of ${chosen}`}>
          <header>
            <h2>{chosen}</h2>
            <Way to={`/?service=${chosen}`}>Charts</Way>
            <Way to={`/logs?service=${chosen}`}>Logs</Way>
            <Way to={`/requests?service=${chosen}`}>Requests</Way>
            <Way to={withParameter('service', undefined)} className="close">
              Close
            </Way>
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
      {healths.map((health) => (
        <span key={health}>
          <Dot health={health} /> {wordOf(health)}
        </span>
      ))}
      <span>labels: requests/s, p99 latency, error rate</span>
    </p>
  );
}
