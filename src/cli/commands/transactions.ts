import {
  type TransactionDetails,
  transactionStates,
  transactionsPath,
} from '../../application/transactions/index.ts';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { ask, type ProcessRow } from '../../operations/control/index.ts';
import { exitCodes, type Invocation, type RunCommand } from '../invocation.ts';
import { tableLines } from '../terminal/table.ts';
import { findCluster } from './cluster.ts';

const usage = `Use: transactions ls [${transactionStates.join('|')}], or show|retry|cancel <id>`;
const waitMs = 10_000;
const listLength = 50;

type Found = TransactionDetails & { readonly service: string };

/** `holdfast transactions ls|show|retry|cancel`. Every service and the gateway may have a log. */
export const run: RunCommand = async (invocation) => {
  const { args, options, out, err } = invocation;
  const [action = '', target = ''] = args;
  const isList = action === 'ls' && ['', ...transactionStates].includes(target);
  if (!isList && !(['show', 'retry', 'cancel'].includes(action) && /^[0-9a-f]{32}$/.test(target))) {
    err.line(usage);
    return exitCodes.usage;
  }
  const cluster = await findCluster(invocation);
  if (cluster === undefined) return exitCodes.failed;
  const query = `?limit=${listLength}${target === '' ? '' : `&state=${target}`}`;
  const path =
    transactionsPath + (isList ? query : action === 'show' ? `/${target}` : `/${target}/${action}`);
  const body = isList || action === 'show' ? undefined : {};
  const { found, problems } = await askAll(cluster.processes, { key: cluster.key, path, body });
  for (const problem of problems) err.line(problem);
  const [first] = found;
  if (isList) {
    list(found, invocation);
    return problems.length > 0 ? exitCodes.failed : exitCodes.fine;
  }
  if (first === undefined) {
    if (problems.length === 0) err.line(`There is no transaction ${target}.`);
    return exitCodes.failed;
  }
  if (options.json === true) out.exact(JSON.stringify(first, undefined, 2));
  else if (action === 'show') show(first, invocation);
  else out.line(`${action === 'retry' ? 'Retrying' : 'Cancelling'} ${first.name} ${first.id}.`);
  return exitCodes.fine;
};

async function askAll(
  processes: readonly ProcessRow[],
  request: { readonly key: string; readonly path: string; readonly body: unknown },
): Promise<{ found: Found[]; problems: string[] }> {
  const rows = processes.filter(({ role }) => role === 'service' || role === 'gateway');
  const found: Found[] = [];
  const problems: string[] = [];
  for (const [service, instances] of Map.groupBy(rows, (row) => row.service)) {
    try {
      const { host, port } = instances.find(({ state }) => state === 'ready') ?? {};
      if (port === undefined) throw new HoldfastError('unavailable', 'No instance is ready.');
      const response = await ask<TransactionDetails | TransactionDetails[]>({
        ...request,
        host,
        port,
        waitMs,
      });
      const valid = [response].flat().filter((each) => Array.isArray(each?.steps));
      found.push(...valid.map((each) => ({ service, ...each })));
    } catch (error) {
      // A service without a log responds 404, which another program may send in any format.
      const isWithout =
        error instanceof HoldfastError
          ? /^(not_found|unknown)$/.test(error.code)
          : error instanceof SyntaxError;
      if (!isWithout) problems.push(`${service}: ${describeError(error)}`);
    }
  }
  return { found, problems };
}

function list(found: readonly Found[], invocation: Invocation): void {
  const { out, options } = invocation;
  const rank = ({ state }: Found): number => Number(state === 'stuck');
  const sorted = found
    .toSorted((a, b) => rank(b) - rank(a) || b.createdMs - a.createdMs)
    .slice(0, listLength);
  const rows = sorted.map(({ id, service, name, state, createdMs, steps }) => {
    const step = steps.find((each) => /^(running|waiting|compensating|prepared)$/.test(each.state));
    return [id, service, name, state, timeOf(createdMs), step?.name ?? '-'];
  });
  if (options.json === true) out.exact(JSON.stringify(sorted, undefined, 2));
  else if (rows.length === 0) out.line('There are no such transactions.');
  else table(invocation, ['ID', 'COORDINATOR', 'NAME', 'STATE', 'STARTED', 'STEP'], rows);
}

function show(found: Found, invocation: Invocation): void {
  const { id, name, kind, service, state, decision, cause, startedBy, traceId, createdMs, nextMs } = found;
  const facts = {
    id,
    name: `${name} (${kind}, coordinated by ${service})`,
    state: state === 'stuck' && decision !== undefined ? `stuck after the decision to ${decision}` : state,
    cause,
    started: timeOf(createdMs) + (startedBy === undefined ? '' : ` by user ${startedBy}`),
    next: nextMs === undefined ? undefined : timeOf(nextMs),
    trace: traceId,
  };
  for (const [label, value] of Object.entries(facts)) {
    if (value !== undefined) invocation.out.line(`${label.padEnd(8)} ${printable(value)}`);
  }
  invocation.out.line('');
  const rows = found.steps.map((step) => {
    return [
      step.name,
      step.state,
      `${step.attempts}`,
      `${step.compensationAttempts ?? '-'}`,
      step.error ?? '-',
    ];
  });
  table(invocation, ['STEP', 'STATE', 'ATTEMPTS', 'COMPENSATIONS', 'LAST ERROR'], rows);
}

function table({ out }: Invocation, titles: readonly string[], rows: readonly string[][]): void {
  const cells = rows.map((row) => row.map((value) => ({ text: printable(value) })));
  for (const line of tableLines(
    out,
    titles.map((title) => ({ title })),
    cells,
  ))
    out.line(line);
}

const printable = (text: string): string => text.replaceAll(/\p{C}/gu, ' ');

const timeOf = (atMs: number): string => new Date(atMs).toJSON()?.replace(/\.\d+Z$/, 'Z') ?? 'never';
