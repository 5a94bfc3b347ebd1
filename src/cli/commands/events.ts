import { type EventsStatus, eventsPath } from '../../application/events/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import { type CliCommandHandler, commandError, exitCodes, UsageError } from '../invocation.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { plural } from '../terminal/text.ts';
import { connectToServices, formatTableUnlessEmpty, printServiceStatuses } from './services.ts';

const usage = 'Use: events ls [service...], retry|skip <service> <id|all>, or forget <service> <consumer>';
const pastTense: Readonly<Record<string, string>> = {
  retry: 'Retrying',
  skip: 'Skipped',
  forget: 'Forgot',
};

type Status = EventsStatus & { readonly service: string };

/** `holdfast events ls|retry|skip|forget`. Any instance of a service can respond for all of them. */
export const runEventsCommand: CliCommandHandler = async (invocation) => {
  const { args, out } = invocation;
  const [action = '', ...rest] = args;
  const [service = '', target = ''] = rest;
  const id = action === 'forget' || target === 'all' ? target : Number(/^\d{1,15}$/.exec(target)?.[0]);
  if (action !== 'ls' && (!Object.hasOwn(pastTense, action) || rest.length !== 2 || Number.isNaN(id)))
    throw new UsageError(usage);
  const { services, request } = await connectToServices(invocation, action === 'ls' ? rest : [service]);
  if (action === 'ls')
    return printServiceStatuses(rest.length > 0 ? rest : services, request, listing, invocation);
  try {
    const { count } = await request<{ count: number }>(service, `${eventsPath}/${action}`, { id });
    out.line(`${pastTense[action]} ${action === 'forget' ? target : plural(count, 'dead letter')}.`);
    return exitCodes.fine;
  } catch (error) {
    throw commandError(describeError(error));
  }
};

const listing = {
  path: eventsPath,
  field: 'consumers',
  linesOf,
  none: 'No service publishes or consumes events.',
} as const;

function linesOf(statuses: readonly Status[], out: TerminalOutput): string[] {
  const feeds = statuses.flatMap(({ service, log }) => {
    if (log === undefined) return [];
    const producer = [service, log.head, log.retained];
    if (log.subscribers.length === 0) return [[...producer, '-', '-', '-']];
    return log.subscribers.map(({ consumer, lag, lagMs }) => [...producer, consumer, lag, `${lagMs} ms`]);
  });
  const consumers = statuses.flatMap(({ service, consumers }) =>
    consumers.map((each) => ({ service, ...each })),
  );
  const counts = consumers.map(({ service, name, source, retrying, waiting, dead, lost }) => {
    return [`${service}/${name}`, source, retrying, waiting, dead, lost ?? 0];
  });
  const dead = consumers.flatMap(({ service, name, deadLetters }) =>
    deadLetters.map((event) => [
      service,
      event.id,
      name,
      event.name,
      event.key,
      event.attempts,
      event.error,
    ]),
  );
  return [
    ...formatTableUnlessEmpty(out, 'PRODUCER,PUBLISHED,RETAINED,CONSUMER,UNREAD,LAG', feeds),
    ...formatTableUnlessEmpty(out, 'CONSUMER,SOURCE,RETRYING,WAITING,DEAD,LOST BY SOURCE', counts),
    ...formatTableUnlessEmpty(out, 'SERVICE,DEAD LETTER,CONSUMER,EVENT,KEY,ATTEMPTS,ERROR', dead),
  ];
}
