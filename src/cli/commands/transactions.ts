import {
  type HeldLocks,
  locksPath,
  type TransactionDetails,
  transactionStates,
  transactionsPath,
} from '../../application/transactions/index.ts';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { type ProcessStatusRow, requestJson } from '../../operations/control/index.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import { findRunningCluster } from './cluster.ts';
import {
  formatIsoTime,
  formatServiceDataTable,
  isRouteNotFoundError,
  withoutControlCharacters,
} from './services.ts';

const usage =
  `Use: transactions ls [${transactionStates.join('|')}], locks, find <key> [user], ` +
  'show|retry|cancel <id>, ' +
  'skip|abort <id> <step> --reason <text>, or release <id> commit|abort --reason <text>';
const progress: Readonly<Record<string, string>> = {
  retry: 'Retrying',
  cancel: 'Cancelling',
  skip: 'Skipped a step of',
  abort: 'Aborting',
};
const waitMs = 10_000;
const listLength = 50;
const idLength = 32;

type Found = TransactionDetails & { readonly service: string; readonly input?: unknown };

type Held = HeldLocks & { readonly service: string };

interface OperatorRequest {
  readonly path: string;
  readonly body?: unknown;
}

interface Responses {
  readonly found: Found[];
  readonly locks: Held[];
  readonly problems: string[];
}

type Query = (request: OperatorRequest) => Promise<Responses>;

const searchFor = (query: Record<string, string>): OperatorRequest => ({
  path: `${transactionsPath}/search?${new URLSearchParams(query)}`,
});

/** Returns undefined for a command line that is not valid. `target` replaces its second argument. */
function requestOf(
  { args, options }: CommandInvocation,
  target: string,
  needsDecision = false,
): OperatorRequest | undefined {
  const { reason, skipHandler = false } = options;
  const [action = '', , detail = ''] = args;
  if (action === 'locks') return target === '' ? { path: locksPath } : undefined;
  if (action === 'ls') {
    const path = `${transactionsPath}?limit=${listLength}${target === '' ? '' : `&state=${target}`}`;
    return ['', ...transactionStates].includes(target) ? { path } : undefined;
  }
  if (action === 'find') {
    return target === '' ? undefined : searchFor({ key: target, ...(detail !== '' && { user: detail }) });
  }
  if (!/^[0-9a-f]{6,32}$/.test(target)) return undefined;
  const path = `${transactionsPath}/${target}`;
  if (action === 'show') return { path };
  if (action === 'retry' || action === 'cancel') return { path: `${path}/${action}`, body: {} };
  if (typeof reason !== 'string' || detail === '') return undefined;
  if (action === 'skip' || action === 'abort')
    return { path: `${path}/${action}`, body: { step: detail, reason } };
  if (action !== 'release' || !['commit', 'abort'].includes(detail)) return undefined;
  const body = { outcome: detail, reason, skipHandler, needsDecision };
  return { path: `${locksPath}/${target}/release`, body };
}

/**
 * The command `holdfast transactions`. Every service and the gateway may have a transaction log, and a
 * service may also hold two-phase commit locks.
 */
export const runTransactionsCommand: CliCommandHandler = async (invocation) => {
  const { args, options, out, err } = invocation;
  const [action = '', given = ''] = args;
  const request = requestOf(invocation, given);
  if (request === undefined) throw new UsageError(usage);

  const cluster = await findRunningCluster(invocation);
  const query: Query = (each) => queryAll(cluster.processes, { key: cluster.key, ...each });
  const isListing = ['ls', 'find', 'locks'].includes(action);
  const target = isListing ? given : await completeId(given, action, query);

  // A coordinator that is only down still has its decision, unlike one whose log is lost.
  const needsDecision = action === 'release' && options.yes !== true && hasServiceDown(cluster.processes);

  const { found, locks, problems } = await query(requestOf(invocation, target, needsDecision) ?? request);
  err.lines(problems);
  if (needsDecision && locks.length === 0) err.line('Start the services that are down, or add --yes.');
  const code = problems.length > 0 ? exitCodes.failed : exitCodes.fine;
  if (action === 'ls' || action === 'find') list(found, invocation);
  if (action === 'locks') listLocks(locks, invocation);
  if (isListing) return code;
  if (action === 'release' && locks.length > 0) {
    for (const { service } of locks) out.line(`Released the locks of ${target} at ${service}.`);
    return code;
  }
  const [first] = found;
  if (first === undefined) {
    if (problems.length > 0) return code;
    if (action === 'release') throw commandError(`The transaction ${target} holds no locks.`);
    throw commandError(`There is no transaction ${target}.`);
  }

  // Only the result of a search has the transaction's input.
  const [detailed = first] = action === 'show' ? (await query(searchFor({ id: target }))).found : [];
  if (options.json === true) out.json(detailed);
  else if (action === 'show') show(detailed, invocation);
  else out.line(`${progress[action]} ${first.name} ${first.id}.`);
  return exitCodes.fine;
};

/** Returns the one id that begins with `prefix`. The console shows the first eight digits. */
async function completeId(prefix: string, action: string, query: Query): Promise<string> {
  if (prefix.length === idLength) return prefix;

  const request = action === 'release' ? { path: locksPath } : searchFor({ id: prefix });
  const { found, locks, problems } = await query(request);
  const ids = [...found, ...locks].map(({ id }) => id);
  const [id, ...others] = new Set(ids.filter((each) => each.startsWith(prefix)));

  if (id === undefined) throw commandError([`No transaction ${prefix} was found.`, ...problems].join(' '));
  if (others.length > 0)
    throw commandError(`Several ids begin with ${prefix}: ${id}, ${others.join(', ')}.`);
  if (problems.length > 0 && action !== 'show') {
    throw commandError(`Not every service responded, so give the whole id. One that matches is ${id}.`);
  }
  return id;
}

const instancesByService = (processes: readonly ProcessStatusRow[]): Map<string, ProcessStatusRow[]> =>
  Map.groupBy(
    processes.filter(({ role }) => role === 'service' || role === 'gateway'),
    (row) => row.service,
  );

const hasServiceDown = (processes: readonly ProcessStatusRow[]): boolean =>
  instancesByService(processes)
    .values()
    .some((instances) => instances.every(({ state }) => state !== 'ready'));

async function queryAll(
  processes: readonly ProcessStatusRow[],
  request: OperatorRequest & { readonly key: string },
): Promise<Responses> {
  const found: Found[] = [];
  const locks: Held[] = [];
  const problems: string[] = [];
  for (const [service, instances] of instancesByService(processes)) {
    try {
      const { host, port } = instances.find(({ state }) => state === 'ready') ?? {};
      if (port === undefined) throw new HoldfastError('unavailable', 'No instance is ready.');
      const response = await requestJson<unknown>({ ...request, host, port, waitMs });
      for (const each of [response].flat()) {
        if ('steps' in Object(each)) found.push({ service, ...(each as TransactionDetails) });
        else if ('keyCount' in Object(each)) locks.push({ service, ...(each as HeldLocks) });
      }
    } catch (error) {
      if (!isRouteNotFoundError(error)) problems.push(`${service}: ${describeError(error)}`);
    }
  }
  return { found, locks, problems };
}

function list(found: readonly Found[], { out, options }: CommandInvocation): void {
  const rank = ({ state }: Found): number => Number(state === 'stuck');
  const sorted = found
    .toSorted((a, b) => rank(b) - rank(a) || b.createdMs - a.createdMs)
    .slice(0, listLength);
  const rows = sorted.map(({ id, service, name, state, createdMs, steps }) => {
    const step = steps.find((each) => /^(running|waiting|compensating|prepared)$/.test(each.state));
    return [id, service, name, state, formatIsoTime(createdMs), step?.name ?? '-'];
  });
  if (options.json === true) out.json(sorted);
  else if (rows.length === 0) out.line('There are no such transactions.');
  else out.lines(formatServiceDataTable(out, 'ID,COORDINATOR,NAME,STATE,STARTED,STEP', rows));
}

function listLocks(locks: readonly Held[], { out, options }: CommandInvocation): void {
  const rows = locks.map(({ id, service, keyCount, sinceMs }) => [
    id,
    service,
    keyCount,
    formatIsoTime(sinceMs),
  ]);
  if (options.json === true) out.json(locks);
  else if (rows.length === 0) out.line('No keys are locked.');
  else out.lines(formatServiceDataTable(out, 'ID,PARTICIPANT,KEYS,SINCE', rows));
}

function show(found: Found, { out }: CommandInvocation): void {
  const { id, name, kind, service, state, decision, cause, startedBy, traceId, createdMs, nextMs } = found;
  const facts = {
    id,
    name: `${name} (${kind}, coordinated by ${service})`,
    state: state === 'stuck' && decision !== undefined ? `stuck after the decision to ${decision}` : state,
    cause,
    input: JSON.stringify(found.input),
    parent: found.parent?.id,
    started: formatIsoTime(createdMs) + (startedBy === undefined ? '' : ` by user ${startedBy}`),
    next: nextMs === undefined ? undefined : formatIsoTime(nextMs),
    trace: traceId,
  };
  for (const [label, value] of Object.entries(facts)) {
    if (value !== undefined) out.line(`${label.padEnd(8)} ${withoutControlCharacters(value)}`);
  }
  for (const { action, step, reason, atMs } of found.resolutions ?? []) {
    out.line(`operator ${action} ${step} at ${formatIsoTime(atMs)}: ${withoutControlCharacters(reason)}`);
  }
  out.line('');
  const rows = found.steps.map(({ name, state, attempts, compensationAttempts, error }) => {
    return [name, state, attempts, compensationAttempts ?? '-', error ?? '-'];
  });
  if (rows.length > 0)
    out.lines(formatServiceDataTable(out, 'STEP,STATE,ATTEMPTS,COMPENSATIONS,LAST ERROR', rows));

  const tree = treeOf(found);
  if (tree.length > 0) out.lines(['', ...tree]);
}

/**
 * Formats the progress of each step that has child sagas, with some of those children and their own children.
 */
function treeOf({ steps }: TransactionDetails): string[] {
  const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

  return steps.flatMap(({ name, children }) => {
    if (children === undefined) return [];

    const { total, committed, active, failed, compensated, shown } = children;
    const lines = shown.flatMap((child) => {
      const cause = child.cause === undefined ? '' : `: ${withoutControlCharacters(child.cause)}`;
      const line = `#${child.parent?.position} ${child.name} ${child.id} ${child.state}${cause}`;
      return [line, ...indented(treeOf(child))];
    });
    if (shown.length < total) lines.push(`and ${total - shown.length} more`);

    const others = `${active} active, ${failed} failed, ${compensated} compensated`;
    return [`${name}: ${committed} of ${total} committed, ${others}`, ...indented(lines)];
  });
}
