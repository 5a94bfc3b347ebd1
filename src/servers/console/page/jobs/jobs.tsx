import { useState } from 'react';
import type { JobList } from '../../jobs.ts';
import type { InstanceRow } from '../../wire.ts';
import { notice, showOutcome } from '../live/act.ts';
import { request } from '../live/request.ts';
import { useBeat } from '../live/use-beat.ts';
import { useResponse } from '../live/use-response.ts';
import { count, dateAndTime, duration } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { Table } from '../parts/table.tsx';

export const hasJobs = (instances: readonly InstanceRow[]): boolean =>
  instances.some(({ protocol }) => Object.keys(protocol).some((name) => name.startsWith('jobs.')));

/** The queues, schedules and dead letters of every service. */
export function Jobs() {
  const [actions, setActions] = useState(0);
  const { data, trouble } = useResponse<JobList>('/api/jobs', useBeat(true) + actions);
  return (
    <>
      <Heading title="Jobs and schedules" />
      {[...(trouble === undefined ? [] : [trouble]), ...(data?.problems ?? [])].map((problem) => (
        <EmptyState key={problem} title={problem} />
      ))}
      {data?.services.length === 0 && <EmptyState title="No service has jobs or schedules." />}
      {data?.services.map((status) => {
        const act: Act = (target, action, text) => () =>
          showOutcome(async () => {
            await request(`/api/jobs/${encodeURIComponent(status.service)}/${target}/${action}`, {});
            notice.set({ text, isBad: false });
            setActions(actions + 1);
          });
        return (
          <section key={status.service} className="replicas">
            <h2>{status.service}</h2>
            <Queues {...{ status, act }} />
            {status.deadLetters.length > 0 && <DeadLetters {...{ status, act }} />}
          </section>
        );
      })}
    </>
  );
}

type Act = (target: string, action: string, text: string) => () => void;

interface TableProps {
  readonly status: JobList['services'][number];
  readonly act: Act;
}

function Queues({ status: { service, queues }, act }: TableProps) {
  return (
    <Table
      className="transactions"
      aria-label={`Queues of ${service}`}
      columns={['Name', 'Delayed', 'Due', 'Running', 'Retrying', 'Dead', 'Age', 'Next run']}
    >
      {queues.map(({ name, hasHandler, schedule, nextMs, ...queue }) => (
        <tr key={name}>
          <th scope="row">{hasHandler ? name : `${name} (no handler)`}</th>
          <td>{count(queue.delayed)}</td>
          <td>{count(queue.due)}</td>
          <td>{count(queue.running)}</td>
          <td>{count(queue.retrying)}</td>
          <td data-bad={queue.dead > 0 || undefined}>{count(queue.dead)}</td>
          <td>{queue.due === 0 ? '–' : duration(queue.ageMs)}</td>
          {nextMs === undefined ? (
            <td>–</td>
          ) : (
            <td>
              {dateAndTime(nextMs)} <code>{schedule}</code>{' '}
              <button type="button" onClick={act(name, 'run', `Enqueued ${name}.`)}>
                Run now
              </button>
            </td>
          )}
        </tr>
      ))}
    </Table>
  );
}

function DeadLetters({ status: { service, deadLetters }, act }: TableProps) {
  return (
    <Table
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
            {dateAndTime(enqueuedAtMs)}{' '}
            {traceId !== undefined && <Link to={`/requests/${traceId}`}>View trace</Link>}
          </td>
          <td>{count(attempts)}</td>
          <td>{error}</td>
          <td>
            <button type="button" onClick={act(id, 'retry', `Retrying ${name}.`)}>
              Retry
            </button>{' '}
            <button type="button" onClick={act(id, 'cancel', `Discarded ${name}.`)}>
              Discard
            </button>
          </td>
        </tr>
      ))}
    </Table>
  );
}
