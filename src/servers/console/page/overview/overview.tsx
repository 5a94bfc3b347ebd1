import { limits } from '../limits.ts';
import { chartStartTimeMs, serviceMetricsBetween, useDisplayedSnapshot } from '../live/past.ts';
import { Chart } from '../parts/chart.tsx';
import { formatDuration, formatErrorRate, formatRate } from '../parts/format.ts';
import { Gauge } from '../parts/gauge.tsx';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { useUrlSearchParams, withQueryParameter } from '../place.ts';
import { ChartAnnotationList } from './events.tsx';
import { ServiceTable } from './service-table.tsx';

/** Shows rate, errors and latency, for all services or for one. */
export function OverviewScreen() {
  const shown = useDisplayedSnapshot();
  const chosen = useUrlSearchParams().get('service') ?? '*';
  if (shown === undefined) {
    return (
      <>
        <Heading title="Overview" />
        <EmptyState title="Loading the process list." />
      </>
    );
  }
  const { atMs: toMs, tables } = shown;
  const fromMs = chartStartTimeMs(toMs, limits.chartMs);
  const points = serviceMetricsBetween(chosen, fromMs, toMs);
  const valuesOf = (name: 'perS' | 'errorsPerS' | 'p50Ms' | 'p99Ms') =>
    points.map(({ row }) => row?.[name] ?? null);
  const marks = Object.values(tables.marks);
  const shape = { timesMs: points.map(({ atMs }) => atMs), marks, fromMs, toMs };
  const row = tables.services[chosen];
  const edges = Object.values(tables.edges).filter(({ service }) => chosen === '*' || service === chosen);
  const retriesPerS = edges.reduce((sum, edge) => sum + edge.retriesPerS, 0);
  const budgets = edges.flatMap(({ retriesLeft }) => retriesLeft ?? []);
  return (
    <>
      <Heading title="Overview">
        <p className="scope">
          {chosen === '*' ? 'All services' : chosen}
          {chosen !== '*' && <Link to={withQueryParameter('service', undefined)}>Show all services</Link>}
        </p>
      </Heading>
      <dl className="gauges">
        <Gauge name="Requests/s" value={formatRate(row?.perS)} />
        <Gauge name="Errors" value={formatErrorRate(row)} isBad={!!row?.errorsPerS} />
        <Gauge name="p50 latency" value={formatDuration(row?.p50Ms)} />
        <Gauge name="p99 latency" value={formatDuration(row?.p99Ms)} />
        <Gauge name="Shed/s" value={formatRate(row?.shedPerS ?? 0)} isBad={!!row?.shedPerS} />
        <Gauge
          name="Retries/s"
          value={formatRate(retriesPerS)}
          note={
            budgets.length === 0 ? undefined : `${Math.min(...budgets)} left in the lowest retry budget`
          }
        />
      </dl>
      <div className="columns">
        <div>
          <Chart
            {...shape}
            title="Requests/s"
            show={formatRate}
            topMin={10}
            series={[
              { name: 'responses', tone: 'data', values: valuesOf('perS') },
              { name: 'errors', tone: 'bad', values: valuesOf('errorsPerS') },
            ]}
          />
          <Chart
            {...shape}
            title="Latency"
            show={formatDuration}
            topMin={10}
            series={[
              { name: 'p99', tone: 'data', values: valuesOf('p99Ms') },
              { name: 'p50', tone: 'second', values: valuesOf('p50Ms') },
            ]}
          />
        </div>
        <ChartAnnotationList marks={marks} atMs={toMs} />
      </div>
      <ServiceTable shown={shown} chosen={chosen} />
    </>
  );
}
