import {
  type JobDetails,
  type JobsStatus,
  jobsPath,
  type KeyedScheduleDetails,
} from '../../application/jobs/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { plural } from '../terminal/text.ts';
import {
  connectToServices,
  formatIsoTime,
  formatServiceDataTable,
  formatTableUnlessEmpty,
  printServiceStatuses,
  type ServiceRequester,
  withoutControlCharacters,
} from './services.ts';

const usage =
  'Use: jobs ls [service [name [key]]], show <service> <id>, retry|cancel <service> <id|all> [name], ' +
  'run <service> <name> [payload], or resume <service> <schedule>';

/** The minimum and maximum number of arguments of each action. */
const arities = new Map(
  Object.entries({ ls: [0, 3], show: [2, 2], retry: [2, 3], cancel: [2, 3], run: [2, 3], resume: [2, 2] }),
);

/** The command `holdfast jobs ls|show|retry|cancel|run|resume`. */
export const runJobsCommand: CliCommandHandler = async (invocation) => {
  const { args, out, options } = invocation;
  const [action = '', ...rest] = args;
  const [least = 1, most = 0] = arities.get(action) ?? [];
  if (rest.length < least || rest.length > most) throw new UsageError(usage);
  const { services, request } = await connectToServices(invocation, rest.slice(0, 1));
  if (rest.length < 2)
    return printServiceStatuses(rest.length > 0 ? rest : services, request, listing, invocation);
  try {
    const [result, lines] = await act(request, invocation);
    if (options.json === true) out.json(result);
    else out.lines(lines);
    return exitCodes.fine;
  } catch (error) {
    throw commandError(describeError(error));
  }
};

/** Returns the response, and the lines that describe it. */
async function act(
  request: ServiceRequester,
  { args, out }: CommandInvocation,
): Promise<[unknown, string[]]> {
  const [action, service = '', target, detail] = args;
  const post = <Response>(path: string, body: object) =>
    request<Response>(service, `${jobsPath}/${path}`, body);
  if (action === 'ls' && detail !== undefined) {
    const query = new URLSearchParams({ name: String(target), key: detail });
    const found = await request<KeyedScheduleDetails>(service, `${jobsPath}/schedule?${query}`);
    const { nextMs, lastMs, payload, ...rest } = found;
    const times = { next: formatIsoTime(nextMs), last: lastMs && formatIsoTime(lastMs) };
    return [found, linesOfFacts({ ...rest, ...times, payload: JSON.stringify(payload) })];
  }
  if (action === 'ls') {
    const jobs = await post<JobDetails[]>('list', { name: target });
    if (jobs.length === 0) return [jobs, [`There are no jobs of ${target}.`]];
    const rows = jobs.map(({ id, state, dueAtMs, key, attempts, error }) => {
      return [id, state, formatIsoTime(dueAtMs), key ?? '-', attempts, error ?? '-'];
    });
    return [jobs, formatServiceDataTable(out, 'ID,STATE,DUE,KEY,FAILURES,LAST ERROR', rows)];
  }
  if (action === 'show') {
    const job = await post<JobDetails>('show', { id: target });
    const { enqueuedAtMs, dueAtMs, attempts, traceId, payload, ...rest } = job;
    const times = { enqueued: formatIsoTime(enqueuedAtMs), due: formatIsoTime(dueAtMs) };
    const facts = {
      ...rest,
      ...times,
      failures: attempts,
      trace: traceId,
      payload: JSON.stringify(payload),
    };
    return [job, linesOfFacts(facts)];
  }
  if (action === 'run') {
    const result = await post<{ id: string }>('run', { name: target, payload: payloadIn(detail) });
    return [result, [`Enqueued ${target} as ${result.id}.`]];
  }
  if (action === 'resume') {
    const result = await post<{ nextMs: number }>('resume', { name: target });
    return [result, [`${target} continues from now. Its next run is at ${formatIsoTime(result.nextMs)}.`]];
  }
  const result = await post<{ count: number }>(String(action), { id: target, name: detail });
  return [result, [`${action === 'retry' ? 'Retrying' : 'Cancelled'} ${plural(result.count, 'job')}.`]];
}

function linesOfFacts(facts: object): string[] {
  const known = Object.entries(facts).filter(([, value]) => value !== undefined);
  return known.map(([label, value]) => withoutControlCharacters(`${label.padEnd(9)} ${value}`));
}

function payloadIn(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    throw new Error(`The payload must be JSON, such as '{"id":7}', not ${text}.`);
  }
}

const listing = {
  path: jobsPath,
  field: 'queues',
  linesOf,
  none: 'No service has jobs or schedules.',
} as const;

function linesOf(statuses: readonly (JobsStatus & { service: string })[], out: TerminalOutput): string[] {
  const queues = statuses.flatMap(({ service, queues }) => queues.map((queue) => ({ service, ...queue })));
  const counts = queues.map(
    ({ service, name, hasHandler, delayed, due, running, retrying, dead, ageMs }) => [
      ...[service, hasHandler ? name : `${name} (no handler)`],
      ...[delayed, due, running, retrying, dead, due === 0 ? '-' : `${Math.round(ageMs / 1_000)} s`],
    ],
  );
  const schedules = queues.flatMap(({ service, name, schedule, nextMs = 0, keyedSchedules }) => {
    if (keyedSchedules === undefined)
      return schedule === undefined ? [] : [[service, name, schedule, formatIsoTime(nextMs)]];

    const times = `${plural(keyedSchedules.count, 'schedule')} by key`;
    return [[service, name, times, formatIsoTime(keyedSchedules.nextMs)]];
  });
  const clockWaits = queues
    .filter(({ isWaitingForClock }) => isWaitingForClock)
    .flatMap(({ service, name }) => [
      `${name} waits for the clock: either the clock of ${service} is behind, or a clock was ahead.`,
      `If the clock is right now, let it continue from now: npx holdfast jobs resume ${service} ${name}`,
    ]);
  const dead = statuses.flatMap(({ service, deadLetters }) =>
    deadLetters.map(({ id, name, attempts, error = '-' }) => [service, id, name, attempts, error]),
  );
  return [
    ...formatTableUnlessEmpty(out, 'SERVICE,NAME,DELAYED,DUE,RUNNING,RETRYING,DEAD,AGE', counts),
    ...formatTableUnlessEmpty(out, 'SERVICE,SCHEDULE,TIMES,NEXT RUN', schedules),
    ...clockWaits.map(withoutControlCharacters),
    ...formatTableUnlessEmpty(out, 'SERVICE,DEAD LETTER,NAME,FAILURES,ERROR', dead),
  ];
}
