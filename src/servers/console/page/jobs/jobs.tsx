import type { JobList } from '../../jobs.ts';
import { postConsoleAction } from '../live/act.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { formatCount, formatDateAndTime, formatDuration } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { UnknownServices } from '../parts/unknown-services.tsx';
import { KeyedSchedules } from './keyed-schedules.tsx';

/** The queues, schedules and dead letters of every service. */
export function JobsScreen() {
  const { data, trouble } = usePolledConsoleFetch<JobList>('/api/jobs');
  const problems = data?.problems ?? {};
  const isComplete = Object.keys(problems).length === 0;
  return (
    <>
      <Heading title="Jobs and schedules" />
      {trouble !== undefined && <EmptyState title={trouble} />}
      <UnknownServices problems={problems} subject="jobs and schedules" />
      {isComplete && data?.services.length === 0 && (
        <EmptyState title="No service has jobs or schedules." />
      )}
      {data?.services.map((status) => (
        <section key={status.service} className="replicas">
          <h2>{status.service}</h2>
          <Queues {...status} />
          {status.queues.map(
            ({ name, keyedSchedules }) =>
              keyedSchedules && <KeyedSchedules key={name} service={status.service} name={name} />,
          )}
          {status.deadLetters.length > 0 && <DeadLetters {...status} />}
        </section>
      ))}
    </>
  );
}

type Status = JobList['services'][number];

const act = (service: string, target: string, action: string, confirmation: string) => () =>
  postConsoleAction(`/api/jobs/${encodeURIComponent(service)}/${target}/${action}`, {}, confirmation);

function Queues({ service, queues }: Status) {
  return (
    <ScrollableTable
      className="transactions"
      aria-label={`Queues of ${service}`}
      columns={['Name', 'Delayed', 'Due', 'Running', 'Retrying', 'Dead', 'Age', 'Next run']}
    >
      {queues.map(({ name, hasHandler, schedule, nextMs, keyedSchedules, ...queue }) => (
        <tr key={name}>
          <th scope="row">{hasHandler ? name : `${name} (no handler)`}</th>
          <td>{formatCount(queue.delayed)}</td>
          <td>{formatCount(queue.due)}</td>
          <td>{formatCount(queue.running)}</td>
          <td>{formatCount(queue.retrying)}</td>
          <td data-bad={queue.dead > 0 || undefined}>{formatCount(queue.dead)}</td>
          <td>{queue.due === 0 ? '–' : formatDuration(queue.ageMs)}</td>
          {keyedSchedules !== undefined && (
            <td>
              {formatDateAndTime(keyedSchedules.nextMs)}, {formatCount(keyedSchedules.count)} by key{' '}
              {queue.isWaitingForClock && <strong>waits for the clock</strong>}
            </td>
          )}
          {(keyedSchedules ?? nextMs) === undefined && <td>–</td>}
          {nextMs !== undefined && (
            <td>
              {formatDateAndTime(nextMs)} <code>{schedule}</code>{' '}
              {queue.isWaitingForClock && <strong>waits for the clock </strong>}
              <ActionButton run={act(service, name, 'run', `Enqueued ${name}.`)}>Run now</ActionButton>
            </td>
          )}
        </tr>
      ))}
    </ScrollableTable>
  );
}

function DeadLetters({ service, deadLetters }: Status) {
  return (
    <ScrollableTable
      className="transactions"
      aria-label={`Dead letters of ${service}`}
      columns={['Dead letter', 'Enqueued', 'Failures', 'Error', 'Actions']}
    >
      {deadLetters.map(({ id, name, enqueuedAtMs, attempts, error, traceId }) => (
        <tr key={id}>
          <th scope="row">
            {name} <code>{id}</code>
          </th>
          <td>
            {formatDateAndTime(enqueuedAtMs)}{' '}
            {traceId !== undefined && <Link to={`/requests/${traceId}`}>View trace</Link>}
          </td>
          <td>{formatCount(attempts)}</td>
          <td>{error}</td>
          <td>
            <ActionButton run={act(service, id, 'retry', `Retrying ${name}.`)}>Retry</ActionButton>{' '}
            <ActionButton run={act(service, id, 'cancel', `Discarded ${name}.`)}>Discard</ActionButton>
          </td>
        </tr>
      ))}
    </ScrollableTable>
  );
}
