import { basename, dirname } from 'node:path';
import { openApi } from '../../application/api/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { loadTopology } from '../../operations/topology/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { findWorkspace, noConfigText } from '../workspace.ts';

/** `holdfast openapi [service...]`, which needs only the config. */
export const run: RunCommand = async ({ args, options, folder, out, err }) => {
  const workspace = findWorkspace(options, folder);
  const { configFile } = workspace;
  const loaded = configFile === undefined ? undefined : await loadTopology(configFile, { from: folder });
  if (configFile === undefined || !loaded?.ok) {
    for (const line of loaded?.ok === false ? loaded.lines : [noConfigText(workspace, options)])
      err.line(line);
    return exitCodes.failed;
  }
  const all = loaded.topology.systems.flatMap(({ apis = [] }) => apis);
  const unknown = args.find((name) => !all.some((api) => api.name === name));
  if (all.length === 0 || unknown !== undefined) {
    const what = unknown === undefined ? 'No service has a contract' : `${unknown} has no contract`;
    err.line(`${what} in the config. Add one: orders: { module: './orders.ts', api: Orders }`);
    return exitCodes.usage;
  }
  const apis = all.filter(({ name }) => args.length === 0 || args.includes(name));
  const title = args.length === 0 ? basename(dirname(configFile)) : undefined;
  try {
    out.exact(JSON.stringify(openApi(apis, { title, internal: options.internal }), undefined, 2));
    return exitCodes.fine;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    err.line(error.message);
    return exitCodes.failed;
  }
};
