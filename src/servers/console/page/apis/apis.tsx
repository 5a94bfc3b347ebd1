import type { ServiceContract } from '../../contracts.ts';
import { servicesReportingMetric } from '../../core/services.ts';
import { useObservable } from '../live/cell.ts';
import { liveSnapshot } from '../live/past.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { formatCount, formatDuration } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { SendRequestForm } from './send-request.tsx';

/** The metric prefixes of a service that has a typed API or events. */
export const apiMetricPrefixes = ['api.', 'events.'];

/** Each service's operations, the lag of its events, and its dead letters. */
export function ApisScreen() {
  const services = servicesReportingMetric(
    Object.values(useObservable(liveSnapshot)?.tables.instances ?? {}),
    ...apiMetricPrefixes,
  );
  return (
    <>
      <Heading title="APIs and events" />
      {services.length === 0 && <EmptyState title="No service has a typed API or events." />}
      {services.map((service) => (
        <Contract key={service} service={service} />
      ))}
    </>
  );
}

function Contract({ service }: { readonly service: string }) {
  const { data, trouble } = usePolledConsoleFetch<ServiceContract>(`/api/contracts/${service}`);
  if (data === undefined)
    return trouble === undefined ? null : <EmptyState title={`${service}: ${trouble}`} />;
  const { operations = [], events: { log, consumers = [] } = {} } = data;
  const readers =
    log?.subscribers.map(({ consumer, lag, lagMs }) => [
      consumer,
      formatCount(lag),
      formatDuration(lagMs),
    ]) ?? [];
  return (
    <>
      <Listing
        title={`${service}: operations`}
        columns={['Operation', 'Route', 'Access', 'Token', 'Retryable', 'Errors', 'Summary']}
        rows={operations.map(({ name, method, path, isPublic, auth, isRetryable, errors, summary }) => [
          name,
          `${method} ${path}`,
          isPublic ? 'public' : 'cluster key',
          auth,
          isRetryable ? 'yes' : 'no',
          errors.join(', ') || '–',
          summary ?? '–',
        ])}
      />
      <SendRequestForm service={service} operations={operations} />
      {log !== undefined && (
        <Listing
          title={`${service}: events (${log.names.join(', ')}), ${formatCount(log.head)} published`}
          columns={['Consumer', 'Backlog', 'Lag']}
          rows={readers.length > 0 ? readers : [['no consumer', '–', '–']]}
        />
      )}
      <Listing
        title={`${service}: consumers`}
        columns={['Consumer', 'Source', 'Retrying', 'Waiting', 'Dead letters']}
        rows={consumers.map((each) => [
          each.name,
          each.source,
          ...[each.retrying, each.waiting, each.dead].map((n) => formatCount(n)),
        ])}
      />
      <Listing
        title={`${service}: dead letters`}
        columns={['Id', 'Consumer', 'Event', 'Key', 'Attempts', 'Error']}
        rows={consumers.flatMap(({ name: consumer, deadLetters }) =>
          deadLetters.map(({ id, name, key, attempts, error }) => [
            `${id}`,
            consumer,
            name,
            key,
            formatCount(attempts),
            error,
          ]),
        )}
      />
    </>
  );
}

interface ListingProps {
  readonly title: string;
  readonly columns: readonly string[];
  /** The first cell identifies its row. */
  readonly rows: readonly (readonly string[])[];
}

function Listing({ title, columns, rows }: ListingProps) {
  if (rows.length === 0) return null;
  return (
    <section className="replicas" data-numeric={columns.includes('Backlog') || undefined}>
      <h2>{title}</h2>
      <ScrollableTable columns={columns}>
        {rows.map(([first, ...rest]) => (
          <tr key={first}>
            <th scope="row">{first}</th>
            {columns.slice(1).map((column, index) => (
              <td key={column}>{rest[index]}</td>
            ))}
          </tr>
        ))}
      </ScrollableTable>
    </section>
  );
}
