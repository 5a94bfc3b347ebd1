/** How `events` and `jobs` reach the running services. Any instance of a service can respond for all. */
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { ask } from '../../operations/control/index.ts';
import { exitCodes, type Invocation } from '../invocation.ts';
import { tableLines } from '../terminal/table.ts';
import { findCluster } from './cluster.ts';

const waitMs = 10_000;

export type Request = <Response>(service: string, path: string, body?: unknown) => Promise<Response>;

/** Returns an exit code if nothing is running, or if one of `names` is not a service. */
export async function reachServices(
  invocation: Invocation,
  names: readonly string[],
): Promise<{ services: string[]; request: Request } | number> {
  const cluster = await findCluster(invocation);
  if (cluster === undefined) return exitCodes.failed;
  const rows = cluster.processes.filter(({ role }) => role === 'service');
  const services = [...new Set(rows.map((row) => row.service))];
  const unknown = names.find((name) => !services.includes(name));
  if (unknown !== undefined) {
    invocation.err.line(`There is no service ${unknown}. The services are: ${services.join(', ')}.`);
    return exitCodes.usage;
  }
  const request: Request = (service, path, body) => {
    const row = rows.find((each) => each.service === service && each.state === 'ready');
    if (row !== undefined)
      return ask({ host: row.host, port: row.port, key: cluster.key, path, body, waitMs });
    return Promise.reject(new HoldfastError('unavailable', `No instance of ${service} is ready.`));
  };
  return { services, request };
}

/** Fetches `path` from each service, keeps the responses with a list under `field`, and prints failures. */
export async function gather<Status>(
  services: readonly string[],
  request: Request,
  path: string,
  field: keyof Status,
  { err }: Invocation,
): Promise<{ statuses: (Status & { service: string })[]; hasFailed: boolean }> {
  const statuses: (Status & { service: string })[] = [];
  let hasFailed = false;
  for (const service of services) {
    try {
      const status = await request<Status>(service, path);
      if (Array.isArray(status[field])) statuses.push({ service, ...status });
    } catch (error) {
      // A service without the path responds 404, which another program may send in any format.
      const isWithout =
        error instanceof HoldfastError
          ? ['not_found', 'unknown'].includes(error.code)
          : error instanceof SyntaxError;
      if (!isWithout) err.line(`${service}: ${describeError(error)}`);
      hasFailed ||= !isWithout;
    }
  }
  return { statuses, hasFailed };
}

/** An empty line and a table, or nothing without rows. `titles` are separated by commas. */
export function section(
  out: Invocation['out'],
  titles: string,
  rows: readonly (string | number)[][],
): string[] {
  const cells = rows.map((row) => row.map((value) => ({ text: String(value).replaceAll(/\p{C}/gu, ' ') })));
  const columns = titles.split(',').map((title) => ({ title }));
  return rows.length === 0 ? [] : ['', ...tableLines(out, columns, cells)];
}
