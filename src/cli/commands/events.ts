import { type EventsStatus, eventsPath } from '../../application/events/index.ts';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { ask, type ProcessRow } from '../../operations/control/index.ts';
import { exitCodes, type Invocation, type RunCommand } from '../invocation.ts';
import { tableLines } from '../terminal/table.ts';
import { findCluster } from './cluster.ts';

const usage = 'Use: events ls [service...], retry|skip <service> <id|all>, or forget <service> <consumer>';
const pastTense: Readonly<Record<string, string>> = {
  retry: 'Retrying',
  skip: 'Skipped',
  forget: 'Forgot',
};
const waitMs = 10_000;

type Status = EventsStatus & { readonly service: string };
type Request = <Response>(service: string, path: string, body?: unknown) => Promise<Response>;

/** `holdfast events ls|retry|skip|forget`. Any instance of a service can respond for all of them. */
export const run: RunCommand = async (invocation) => {
  const { args, out, err } = invocation;
  const [action = '', ...rest] = args;
  const [service = '', target = ''] = rest;
  const id = action === 'forget' || target === 'all' ? target : Number(/^\d{1,15}$/.exec(target)?.[0]);
  if (action !== 'ls' && (!Object.hasOwn(pastTense, action) || rest.length !== 2 || Number.isNaN(id))) {
    err.line(usage);
    return exitCodes.usage;
  }
  const cluster = await findCluster(invocation);
  if (cluster === undefined) return exitCodes.failed;
  const rows = cluster.processes.filter(({ role }) => role === 'service');
  const services = [...new Set(rows.map((row) => row.service))];
  const unknown = (action === 'ls' ? rest : [service]).find((name) => !services.includes(name));
  if (unknown !== undefined) {
    err.line(`There is no service ${unknown}. The services are: ${services.join(', ')}.`);
    return exitCodes.usage;
  }
  const request = requester(rows, cluster.key);
  if (action === 'ls') return list(rest.length > 0 ? rest : services, request, invocation);
  try {
    const { count } = await request<{ count: number }>(service, `${eventsPath}/${action}`, { id });
    const what = action === 'forget' ? target : `${count} dead letter${count === 1 ? '' : 's'}`;
    out.line(`${pastTense[action]} ${what}.`);
    return exitCodes.fine;
  } catch (error) {
    err.line(describeError(error));
    return exitCodes.failed;
  }
};

function requester(rows: readonly ProcessRow[], key: string): Request {
  return (service, path, body) => {
    const row = rows.find((each) => each.service === service && each.state === 'ready');
    if (row !== undefined) return ask({ host: row.host, port: row.port, key, path, body, waitMs });
    return Promise.reject(new HoldfastError('unavailable', `No instance of ${service} is ready.`));
  };
}

async function list(
  services: readonly string[],
  request: Request,
  invocation: Invocation,
): Promise<number> {
  const { out, err, options } = invocation;
  const statuses: Status[] = [];
  let hasFailed = false;
  for (const service of services) {
    try {
      const status = await request<EventsStatus>(service, eventsPath);
      if (Array.isArray(status.consumers)) statuses.push({ service, ...status });
    } catch (error) {
      // A service without events responds 404, which another program may send in any format.
      const isWithout =
        error instanceof HoldfastError
          ? ['not_found', 'unknown'].includes(error.code)
          : error instanceof SyntaxError;
      if (!isWithout) err.line(`${service}: ${describeError(error)}`);
      hasFailed ||= !isWithout;
    }
  }
  const lines = statusLines(statuses, invocation);
  if (options.json === true) out.exact(JSON.stringify(statuses, undefined, 2));
  else if (lines.length === 0 && !hasFailed) out.line('No service publishes or consumes events.');
  else for (const line of lines.slice(1)) out.line(line);
  return hasFailed ? exitCodes.failed : exitCodes.fine;
}

function statusLines(statuses: readonly Status[], { out }: Invocation): string[] {
  const table = (titles: string, rows: readonly (string | number)[][]): string[] => {
    const cells = rows.map((row) =>
      row.map((value) => ({ text: String(value).replaceAll(/\p{C}/gu, ' ') })),
    );
    return rows.length === 0
      ? []
      : [
          '',
          ...tableLines(
            out,
            titles.split(',').map((title) => ({ title })),
            cells,
          ),
        ];
  };
  const feeds = statuses.flatMap(({ service, log }) => {
    const readers =
      log?.subscribers.map(({ consumer, lag, lagMs }) => [consumer, lag, `${lagMs} ms`]) ?? [];
    if (log === undefined) return [];
    return (readers.length > 0 ? readers : [['-', '-', '-']]).map((row) => [
      service,
      log.head,
      log.retained,
      ...row,
    ]);
  });
  const consumers = statuses.flatMap(({ service, consumers }) =>
    consumers.map((each) => ({ service, ...each })),
  );
  const counts = consumers.map((each) => [
    `${each.service}/${each.name}`,
    each.source,
    each.retrying,
    each.waiting,
    each.dead,
    each.lost ?? 0,
  ]);
  const dead = consumers.flatMap(({ service, name: consumer, deadLetters }) =>
    deadLetters.map(({ id, name, key, attempts, error }) => [
      service,
      id,
      consumer,
      name,
      key,
      attempts,
      error,
    ]),
  );
  return [
    ...table('PRODUCER,PUBLISHED,RETAINED,CONSUMER,UNREAD,LAG', feeds),
    ...table('CONSUMER,SOURCE,RETRYING,WAITING,DEAD,LOST BY SOURCE', counts),
    ...table('SERVICE,DEAD LETTER,CONSUMER,EVENT,KEY,ATTEMPTS,ERROR', dead),
  ];
}
