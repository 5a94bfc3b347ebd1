import { basename, dirname } from 'node:path';
import { openApi } from '../../application/api/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { loadProject } from './project.ts';

/** `holdfast openapi [service...]`, which needs only the config. */
export const run: RunCommand = async (invocation) => {
  const { args, options, out, err } = invocation;
  const project = await loadProject(invocation);
  if (project === undefined) return exitCodes.failed;
  const all = project.topology.systems.flatMap(({ apis = [] }) => apis);
  const unknown = args.find((name) => !all.some((api) => api.name === name));
  if (all.length === 0 || unknown !== undefined) {
    const what = unknown === undefined ? 'No service has a contract' : `${unknown} has no contract`;
    err.line(`${what} in the config. Add one: orders: { module: './orders.ts', api: Orders }`);
    return exitCodes.usage;
  }
  const apis = all.filter(({ name }) => args.length === 0 || args.includes(name));
  const title = args.length === 0 ? basename(dirname(project.configFile)) : undefined;
  out.exact(JSON.stringify(openApi(apis, { title, internal: options.internal }), undefined, 2));
  return exitCodes.fine;
};
