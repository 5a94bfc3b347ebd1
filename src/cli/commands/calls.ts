import { isRunning, type ProcessRow } from '../../operations/control/index.ts';
import { didYouMean } from '../../operations/topology/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { upstreamLines } from '../terminal/upstream-table.ts';
import { findCluster } from './cluster.ts';
import { explainUpstreams, registeredAt } from './explained.ts';

/** `holdfast calls explain <service>`: queries every running process for its view of the service. */
export const run: RunCommand = async (invocation) => {
  const { args, options, out, err } = invocation;
  const [what, name, ...rest] = args;
  if (what !== 'explain' || name === undefined || rest.length > 0) {
    err.line('Name the service to explain: npx holdfast calls explain echo-a');
    return exitCodes.usage;
  }
  const cluster = await findCluster(invocation);
  if (cluster === undefined) return exitCodes.failed;
  const { processes, key } = cluster;
  const service = serviceOf(name, processes);
  if (service !== name) err.line(`${name} is an instance of ${service}, and that is explained.`);
  const live = processes.filter(isRunning);
  const responses = await Promise.all(live.map((row) => explainUpstreams(row, service, key, invocation)));
  const callers = responses.flatMap((response) => (response?.upstreams.length ? [response] : []));
  const silent = responses.filter((response) => response === undefined).length;
  const isKnown = processes.some((row) => row.service === service);
  // An instance that was started manually is not in the process list of `up`.
  const places = isKnown || callers.length > 0 ? [] : await registeredAt(service, processes, key);
  const isUnknown = callers.length === 0 && silent > 0;
  if (isUnknown) {
    const who = silent === 1 ? '1 process does' : `${silent} processes do`;
    err.line(`Cannot determine whether anything calls ${service}: ${who} not respond.`);
    if (!isKnown && places.length === 0)
      err.line(`There is no service ${service} here.${othersText(service, processes)}`);
  }
  if (options.json === true) out.exact(JSON.stringify(callers, undefined, 2));
  if (isUnknown) return exitCodes.failed;
  if (callers.length === 0) {
    if (isKnown) {
      err.line(`No running process calls ${service}.`);
      return exitCodes.failed;
    }
    if (places.length > 0) {
      err.line(
        `${service} is registered at ${places.join(', ')}, but no process that holdfast up runs calls it.`,
      );
      return exitCodes.failed;
    }
    err.line(`There is no service ${service}, and no caller.${othersText(service, processes)}`);
    return exitCodes.usage;
  }
  if (options.json === true) return exitCodes.fine;
  for (const [index, { caller, upstreams }] of callers.entries()) {
    if (index > 0) out.line('');
    for (const upstream of upstreams)
      for (const line of upstreamLines(out, caller, upstream)) out.line(line);
  }
  return exitCodes.fine;
};

/** Resolves the name of a service or an instance to its service. */
function serviceOf(name: string, processes: readonly ProcessRow[]): string {
  if (processes.some(({ service }) => service === name)) return name;
  return processes.find(({ instance }) => instance === name)?.service ?? name;
}

/** Suggests similar names. */
function othersText(name: string, processes: readonly ProcessRow[]): string {
  const services = [...new Set(processes.map(({ service }) => service))];
  return didYouMean(name, services) || ` There are: ${services.join(', ')}.`;
}
