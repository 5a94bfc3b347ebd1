import { type EventsStatus, eventsPath } from '../../application/events/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import type { Output } from '../terminal/output.ts';
import { listStatuses, reachServices, section } from './services.ts';

const usage = 'Use: events ls [service...], retry|skip <service> <id|all>, or forget <service> <consumer>';
const pastTense: Readonly<Record<string, string>> = {
  retry: 'Retrying',
  skip: 'Skipped',
  forget: 'Forgot',
};

type Status = EventsStatus & { readonly service: string };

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
  const reached = await reachServices(invocation, action === 'ls' ? rest : [service]);
  if (typeof reached === 'number') return reached;
  const { services, request } = reached;
  if (action === 'ls') return listStatuses(rest.length > 0 ? rest : services, request, listing, invocation);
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

const listing = {
  path: eventsPath,
  field: 'consumers',
  linesOf,
  none: 'No service publishes or consumes events.',
} as const;

function linesOf(statuses: readonly Status[], out: Output): string[] {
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
    ...section(out, 'PRODUCER,PUBLISHED,RETAINED,CONSUMER,UNREAD,LAG', feeds),
    ...section(out, 'CONSUMER,SOURCE,RETRYING,WAITING,DEAD,LOST BY SOURCE', counts),
    ...section(out, 'SERVICE,DEAD LETTER,CONSUMER,EVENT,KEY,ATTEMPTS,ERROR', dead),
  ];
}
