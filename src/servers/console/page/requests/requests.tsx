import type { TraceSummary } from '../../../collector/query/traces.ts';
import { isPlatformServer } from '../../core/platform-servers.ts';
import { limits } from '../limits.ts';
import { useCell } from '../live/cell.ts';
import { shownMs, useShown } from '../live/past.ts';
import { useBeat } from '../live/use-beat.ts';
import { useResponse } from '../live/use-response.ts';
import { within } from '../logs/filter.ts';
import { clock, duration } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { Table } from '../parts/table.tsx';
import { place, queryOf, withParameter } from '../place.ts';
import { Trace } from './trace.tsx';

/** Lists the latest, failed or slow traces, or shows one. */
export function Requests() {
  const path = useCell(place);
  const traceId = /^\/requests\/([0-9a-f]{32})/.exec(path)?.[1];
  const isKnown = useShown() !== undefined;
  if (traceId !== undefined) return <Trace key={traceId} traceId={traceId} />;
  if (isKnown) return <Latest path={path} />;
  return (
    <>
      <Heading title="Requests" />
      <EmptyState title="Loading the process list." />
    </>
  );
}

/** Returns the services with user traffic. The platform's lease renewals alone would fill the list. */
function useServices(): readonly string[] {
  const instances = Object.values(useShown()?.tables.instances ?? {});
  return [...new Set(instances.filter((row) => !isPlatformServer(row)).map(({ service }) => service))];
}

const slow = { ms: '100', words: 'Slower than 100 ms' };

const columns = ['Request', 'Services', 'Duration', 'Spans', 'Failed spans', 'Time'];

function Latest({ path }: { readonly path: string }) {
  const given = queryOf(path);
  const [service, failed, error, slowerMs] = ['service', 'failed', 'error', 'durationMinMs'].map((name) =>
    given.get(name),
  );
  const filter = new URLSearchParams({ limit: String(limits.traces) });
  const services = useServices();
  const showsAll = given.get('platform') !== null;
  if (service) filter.set('service', service);
  else if (!showsAll) filter.set('service', services.join());
  // Long polls between services take seconds, which is not slow.
  if (!showsAll) filter.set('served', 'true');
  if (failed) filter.set('failed', 'true');
  if (error) filter.set('error', 'true');
  if (slowerMs) filter.set('durationMinMs', slowerMs);
  const atMs = useCell(shownMs);
  const range = within(filter, atMs);
  const beat = useBeat(atMs === undefined);
  const { data, trouble, isLoading } = useResponse<{ readonly traces: readonly TraceSummary[] }>(
    `/api/telemetry/traces?${range}`,
    beat,
  );
  const traces = data?.traces ?? [];
  return (
    <>
      <Heading title="Requests">
        <p className="scope">
          {service}
          <Link
            to={withParameter('failed', failed ? undefined : 'true')}
            aria-current={!!failed || undefined}
          >
            Failed
          </Link>
          <Link to={withParameter('error', error ? undefined : 'true')} aria-current={!!error || undefined}>
            With a failed span
          </Link>
          <Link
            to={withParameter('durationMinMs', slowerMs ? undefined : slow.ms)}
            aria-current={!!slowerMs || undefined}
          >
            {slow.words}
          </Link>
          <Link
            to={withParameter('platform', showsAll ? undefined : 'true')}
            aria-current={showsAll || undefined}
          >
            Include platform requests
          </Link>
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
        <Table className="traces" columns={columns}>
          {traces.map((trace) => (
            <tr key={trace.traceId}>
              <th scope="row">
                <Link to={`/requests/${trace.traceId}`}>{trace.name}</Link>
              </th>
              <td>{trace.services.join(', ')}</td>
              <td>{duration(trace.durationMs)}</td>
              <td>{trace.spans}</td>
              <td data-bad={trace.isFailed || undefined}>{trace.errors}</td>
              <td>{clock(trace.startMs)}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  );
}
