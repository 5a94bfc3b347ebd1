import { builtInBugs } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { type CliCommandHandler, commandError, UsageError } from '../invocation.ts';
import { requireProject } from '../project.ts';
import { checkLabTopology, labVariables } from '../up/lab.ts';
import { runTopology } from '../up/up.ts';

export const runUpCommand: CliCommandHandler = async (invocation) => {
  const { args: systems, options, config, out } = invocation;
  const project = await requireProject(invocation, systems).catch((error: unknown) => {
    throw error instanceof HoldfastError && error.code === 'not_found'
      ? new UsageError(error.message)
      : error;
  });
  const { topology } = project;
  const { break: broken, watch, engines, inspect, verbose, lab } = options;
  const bugs = [...builtInBugs, ...topology.systems.flatMap(({ drill }) => drill?.bugs ?? [])];
  if (broken !== undefined && !bugs.includes(broken))
    throw new UsageError(`--break must be one of ${bugs.join(', ')}, not "${broken}".`);
  if (topology.processes.every(({ role }) => role !== 'service'))
    throw commandError(`${config} has no services: add a service, or a system to its list of systems.`);
  if (lab) checkLabTopology(topology);

  const environment = { ...invocation.environment, ...(lab && labVariables) };
  const demo = options.demo !== false && !topology.production;
  const quiet = options.quiet && !verbose;
  const shownServices = options.showLogs?.split(',');
  const flags = { systems, demo, broken, watch, engines, inspect, verbose, quiet, shownServices, lab };
  return runTopology({ ...project, ...flags, config, out, environment });
};
