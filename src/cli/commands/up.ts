import { breakages, builtInBugs } from '../../foundation/host/index.ts';
import { loadTopology } from '../../operations/topology/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { up } from '../up/up.ts';
import { findWorkspace, noConfigText } from '../workspace.ts';

export const run: RunCommand = async ({ args, options, folder, environment, out, err }) => {
  const workspace = findWorkspace(options, folder);
  const { configFile } = workspace;
  if (configFile === undefined) {
    err.line(noConfigText(workspace, options));
    return exitCodes.failed;
  }
  const loaded = await loadTopology(configFile, { systems: args, from: folder });
  if (!loaded.ok) {
    for (const line of loaded.lines) err.line(line);
    return loaded.asked === true ? exitCodes.usage : exitCodes.failed;
  }
  const broken = options.break;
  const bugs = [...builtInBugs, ...loaded.topology.systems.flatMap(({ drill }) => drill?.bugs ?? [])];
  if (broken !== undefined && ![...bugs, ...breakages].includes(broken)) {
    err.line(`--break must be one of ${bugs.join(', ')}, not "${broken}".`);
    return exitCodes.usage;
  }
  if (loaded.topology.processes.every(({ role }) => role !== 'service')) {
    err.line(`${workspace.config} has no services: add a service, or a system to its list of systems.`);
    return exitCodes.failed;
  }
  const { topology } = loaded;
  const { config, dataFolder } = workspace;
  const demo = options.demo !== false && !topology.production;
  const given = { topology, demo, watch: options.watch, broken, config, configFile, dataFolder };
  const { engines, inspect, verbose } = options;
  return up({ ...given, systems: args, engines, inspect, verbose, out, err, environment });
};
