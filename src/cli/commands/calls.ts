import { isListedProcessRunning, type ProcessStatusRow } from '../../operations/control/index.ts';
import { type CliCommandHandler, commandError, UsageError } from '../invocation.ts';
import { plural, suggestName } from '../terminal/text.ts';
import { formatUpstreamTable } from '../terminal/upstream-table.ts';
import { findRunningCluster } from './cluster.ts';
import { fetchCallerUpstreamsView, listRegisteredInstances } from './explained.ts';

/** `holdfast calls explain <service>`: queries every running process for its view of the service. */
export const runCallsCommand: CliCommandHandler = async (invocation) => {
  const { args, options, out, err } = invocation;
  const [what, name, ...rest] = args;
  if (what !== 'explain' || name === undefined || rest.length > 0)
    throw new UsageError('Name the service to explain: npx holdfast calls explain echo-a');
  const { processes, key } = await findRunningCluster(invocation);
  const service = serviceOf(name, processes);
  if (service !== name) err.line(`${name} is an instance of ${service}, and that is explained.`);
  const live = processes.filter(isListedProcessRunning);
  const responses = await Promise.all(
    live.map((row) => fetchCallerUpstreamsView(row, service, key, invocation)),
  );
  const callers = responses.flatMap((response) => (response?.upstreams.length ? [response] : []));
  if (options.json) out.json(callers);
  if (callers.length === 0) {
    const silent = responses.filter((response) => response === undefined).length;
    throw await noCallersError(service, processes, key, silent);
  }
  if (options.json) return;
  for (const [index, { caller, upstreams }] of callers.entries()) {
    if (index > 0) out.line();
    out.lines(upstreams.flatMap((upstream) => formatUpstreamTable(out, caller, upstream)));
  }
};

/** Explains why no caller was found. `silent` is the number of processes that did not respond. */
async function noCallersError(
  service: string,
  processes: readonly ProcessStatusRow[],
  key: string,
  silent: number,
): Promise<Error> {
  const services = processes.map((row) => row.service);
  const isKnown = services.includes(service);
  // The registry is queried too, because an instance that was started manually is not in the process list of
  // `up`.
  const places = isKnown ? '' : (await listRegisteredInstances(service, processes, key)).join(', ');
  const hint = suggestName(service, services);
  if (silent > 0) {
    const who = plural(silent, 'process does', 'processes do');
    const missing = isKnown || places ? '' : `\nThere is no service ${service} here.${hint}`;
    return commandError(
      `Cannot determine whether anything calls ${service}: ${who} not respond.${missing}`,
    );
  }
  if (isKnown) return commandError(`No running process calls ${service}.`);
  if (!places) return new UsageError(`There is no service ${service}, and no caller.${hint}`);
  return commandError(
    `${service} is registered at ${places}, but no process that holdfast up runs calls it.`,
  );
}

/** Resolves the name of a service or an instance to its service. */
function serviceOf(name: string, processes: readonly ProcessStatusRow[]): string {
  if (processes.some(({ service }) => service === name)) return name;
  return processes.find(({ instance }) => instance === name)?.service ?? name;
}
