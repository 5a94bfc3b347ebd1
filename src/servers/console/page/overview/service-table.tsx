import { servicesWithUserTraffic } from '../../core/services.ts';
import { limits } from '../limits.ts';
import type { ConsoleSnapshot } from '../live/past.ts';
import { chartStartTimeMs, serviceMetricsBetween } from '../live/past.ts';
import { formatDuration, formatErrorRate, formatRate } from '../parts/format.ts';
import { HealthDot, healthLabel, instanceHealthOf } from '../parts/health.tsx';
import { Link } from '../parts/link.tsx';
import { sparklinePathOf } from '../parts/sparkline.ts';
import { ScrollableTable } from '../parts/table.tsx';
import { withQueryParameter } from '../place.ts';

const columns = ['Service', 'Instances', 'Requests/s', 'Errors', 'p50', 'p99', 'Request rate trend'];

/** Lists the services, except the platform's own. Selecting one shows its charts. */
export function ServiceTable({
  shown,
  chosen,
}: {
  readonly shown: ConsoleSnapshot;
  readonly chosen: string;
}) {
  const { tables, atMs } = shown;
  const instances = Object.values(tables.instances);
  return (
    <ScrollableTable className="services" columns={columns}>
      {servicesWithUserTraffic(instances).map((service) => {
        const row = tables.services[service];
        return (
          <tr key={service} data-chosen={service === chosen || undefined}>
            <th scope="row">
              <Link to={withQueryParameter('service', service)}>{service}</Link>
            </th>
            <td>
              <Link to={`/instances?service=${service}`} className="dots">
                {instances
                  .filter((each) => each.service === service)
                  .map((each) => {
                    const health = instanceHealthOf(each, atMs);
                    return (
                      <span key={each.instance} title={`${each.instance}: ${healthLabel(health)}`}>
                        <HealthDot health={health} />
                        <span className="unseen">{`${each.instance} ${healthLabel(health)}`}</span>
                      </span>
                    );
                  })}
              </Link>
            </td>
            <td>{formatRate(row?.perS)}</td>
            <td data-bad={!!row?.errorsPerS || undefined}>{formatErrorRate(row)}</td>
            <td>{formatDuration(row?.p50Ms)}</td>
            <td>{formatDuration(row?.p99Ms)}</td>
            <td>
              <Trend service={service} toMs={atMs} />
            </td>
          </tr>
        );
      })}
    </ScrollableTable>
  );
}

const width = 160;
const height = 22;

function Trend({ service, toMs }: { readonly service: string; readonly toMs: number }) {
  const fromMs = chartStartTimeMs(toMs, limits.chartMs);
  const points = serviceMetricsBetween(service, fromMs, toMs);
  const top = Math.max(1, ...points.map(({ row }) => row?.perS ?? 0));
  const x = (ms: number): number => ((ms - fromMs) / (toMs - fromMs)) * width;
  const y = (perS: number): number => height - 1 - (perS / top) * (height - 3);
  return (
    <svg className="trend" width={width} height={height} aria-hidden="true">
      <path d={sparklinePathOf(points, x, y)} />
    </svg>
  );
}
