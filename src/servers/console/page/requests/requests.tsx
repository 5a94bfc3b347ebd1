import type { TracePage } from '../../../collector/query/traces.ts';
import { pollingTraceId } from '../../core/polling-trace.ts';
import { serviceNamesOf, servicesWithUserTraffic } from '../../core/services.ts';
import { limits } from '../limits.ts';
import { useObservable } from '../live/cell.ts';
import { displayedTimeMs, useDisplayedInstances, useDisplayedSnapshot } from '../live/past.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { withTimeRange } from '../logs/filter.ts';
import { formatDuration, formatTimeOfDay } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { usePath, useUrlSearchParams, withQueryParameter } from '../place.ts';
import { TraceView } from './trace.tsx';

/** Lists the latest, failed or slow traces, or shows one. */
export function RequestTracesScreen() {
  const path = usePath();
  const traceId = /^\/requests\/([0-9a-f]{32})/.exec(path)?.[1];
  const isKnown = useDisplayedSnapshot() !== undefined;
  if (traceId !== undefined) return <TraceView key={traceId} traceId={traceId} />;
  if (isKnown) return <Latest />;
  return (
    <>
      <Heading title="Requests" />
      <EmptyState title="Loading the process list." />
    </>
  );
}

const columns = ['Request', 'Services', 'Duration', 'Spans', 'Failed spans', 'Time'];

function Latest() {
  const given = useUrlSearchParams();
  const [service, failed, error, slowerMs] = ['service', 'failed', 'error', 'durationMinMs'].map((name) =>
    given.get(name),
  );
  const filter = new URLSearchParams({ limit: String(limits.traces) });
  const showsAll = !!given.get('platform');
  const instances = useDisplayedInstances();
  // The console's own requests would push all others off the list that they fetch.
  const services = showsAll
    ? serviceNamesOf(instances.filter(({ role }) => role !== 'console'))
    : servicesWithUserTraffic(instances);
  filter.set('service', service || services.join());
  // Background calls are excluded, because long polls between services take seconds without being slow.
  if (!showsAll) filter.set('served', 'true');
  if (failed) filter.set('failed', 'true');
  if (error) filter.set('error', 'true');
  if (slowerMs) filter.set('durationMinMs', slowerMs);
  const atMs = useObservable(displayedTimeMs);
  const path = `/api/telemetry/traces?${withTimeRange(filter, atMs)}`;
  const { data, trouble, isLoading } = usePolledConsoleFetch<Pick<TracePage, 'traces'>>(
    path,
    atMs === undefined,
  );
  const traces = data?.traces.filter(({ traceId }) => traceId !== pollingTraceId) ?? [];
  return (
    <>
      <Heading title="Requests">
        <p className="scope">
          {service}
          <Toggle name="failed" label="Failed" />
          <Toggle name="error" label="With a failed span" />
          <Toggle name="durationMinMs" value="100" label="Slower than 100 ms" />
          <Toggle name="platform" label="Include platform requests" />
          {(service || failed || error || slowerMs) && <Link to="/requests">Show all</Link>}
        </p>
      </Heading>
      {trouble !== undefined && <EmptyState title={trouble} />}
      {trouble === undefined && traces.length === 0 && !isLoading && (
        <EmptyState title="No matching trace in the last 15 minutes.">
          <p>Under load 5 % of requests are sampled, plus all that failed, were slow or were retried.</p>
        </EmptyState>
      )}
      {traces.length > 0 && (
        <ScrollableTable className="traces" columns={columns}>
          {traces.map((trace) => (
            <tr key={trace.traceId}>
              <th scope="row">
                <Link to={`/requests/${trace.traceId}`}>{trace.name}</Link>
              </th>
              <td>{trace.services.join(', ')}</td>
              <td>{formatDuration(trace.durationMs)}</td>
              <td>{trace.spans}</td>
              <td data-bad={trace.isFailed || undefined}>{trace.errors}</td>
              <td>{formatTimeOfDay(trace.startMs)}</td>
            </tr>
          ))}
        </ScrollableTable>
      )}
    </>
  );
}

/** A link that sets or clears a filter in the URL. */
function Toggle({ name, label, value = 'true' }: { name: string; label: string; value?: string }) {
  const isOn = !!useUrlSearchParams().get(name);
  return (
    <Link to={withQueryParameter(name, isOn ? undefined : value)} aria-current={isOn || undefined}>
      {label}
    </Link>
  );
}
