/**
 * How commands reach the running services. Any instance of a service can respond on behalf of all its
 * instances.
 */

import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { requestJson } from '../../operations/control/index.ts';
import { type CommandInvocation, exitCodes } from '../invocation.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { formatPlainTable } from '../terminal/table.ts';
import { findRunningCluster } from './cluster.ts';
import { checkServiceNames } from './service-names.ts';

const waitMs = 10_000;

export type ServiceRequester = <Response>(
  service: string,
  path: string,
  body?: unknown,
) => Promise<Response>;

/** Throws if nothing is running, or if one of `names` is not a service. */
export async function connectToServices(
  invocation: CommandInvocation,
  names: readonly string[],
): Promise<{ services: string[]; request: ServiceRequester }> {
  const cluster = await findRunningCluster(invocation);
  const rows = cluster.processes.filter(({ role }) => role === 'service');
  const services = [...new Set(rows.map((row) => row.service))];
  checkServiceNames(names, services);
  const request: ServiceRequester = (service, path, body) => {
    const row = rows.find((each) => each.service === service && each.state === 'ready');
    if (row !== undefined)
      return requestJson({ host: row.host, port: row.port, key: cluster.key, path, body, waitMs });
    return Promise.reject(new HoldfastError('unavailable', `No instance of ${service} is ready.`));
  };
  return { services, request };
}

interface Listing<Status> {
  readonly path: string;
  /** A response counts only if it has a list under this key. */
  readonly field: keyof Status;
  readonly linesOf: (statuses: readonly (Status & { service: string })[], out: TerminalOutput) => string[];
  /** The message for when there are no lines. */
  readonly none: string;
}

/**
 * Implements the `ls` subcommand: fetches each service's status, and prints them and any failures. Resolves
 * to the exit code.
 */
export async function printServiceStatuses<Status>(
  services: readonly string[],
  request: ServiceRequester,
  { path, field, linesOf, none }: Listing<Status>,
  { options, out, err }: CommandInvocation,
): Promise<number> {
  const statuses: (Status & { service: string })[] = [];
  let hasFailed = false;
  for (const service of services) {
    try {
      const status = await request<Status>(service, path);
      if (Array.isArray(status[field])) statuses.push({ service, ...status });
    } catch (error) {
      if (isRouteNotFoundError(error)) continue;
      err.line(`${service}: ${describeError(error)}`);
      hasFailed = true;
    }
  }
  const lines = linesOf(statuses, out);
  if (options.json === true) out.json(statuses);
  else if (lines.length === 0 && !hasFailed) out.line(none);
  else out.lines(lines.slice(1));
  return hasFailed ? exitCodes.failed : exitCodes.fine;
}

/** Whether the error comes from a 404 for a missing path, which another program may send in any format. */
export const isRouteNotFoundError = (error: unknown): boolean =>
  error instanceof HoldfastError
    ? ['not_found', 'unknown'].includes(error.code)
    : error instanceof SyntaxError;

type Rows = readonly (readonly (string | number)[])[];

/** Formats a table of values that services sent. `titles` are separated by commas. */
export function formatServiceDataTable(out: TerminalOutput, titles: string, rows: Rows): string[] {
  const cells = rows.map((row) => row.map((value) => withoutControlCharacters(String(value))));
  return formatPlainTable(out, titles, cells);
}

/** Returns an empty line and a table, or nothing without rows. */
export const formatTableUnlessEmpty = (out: TerminalOutput, titles: string, rows: Rows): string[] =>
  rows.length === 0 ? [] : ['', ...formatServiceDataTable(out, titles, rows)];

export const withoutControlCharacters = (text: string): string => text.replaceAll(/\p{C}/gu, ' ');

export const formatIsoTime = (atMs: number): string =>
  new Date(atMs).toJSON()?.replace(/\.\d+Z$/, 'Z') ?? 'never';
