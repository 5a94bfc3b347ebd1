import { loadTopology, type Topology } from '../../operations/topology/index.ts';
import type { Invocation } from '../invocation.ts';
import { findWorkspace, noConfigText } from '../workspace.ts';

export interface Project {
  readonly topology: Topology;
  readonly configFile: string;
  readonly dataFolder: string;
}

/** Loads the config. Prints what is wrong and resolves to undefined if it cannot be used. */
export async function loadProject(
  { options, folder, err }: Invocation,
  systems?: readonly string[],
): Promise<Project | undefined> {
  const workspace = findWorkspace(options, folder);
  const { configFile, dataFolder } = workspace;
  if (configFile === undefined) {
    err.line(noConfigText(workspace, options));
    return undefined;
  }
  const loaded = await loadTopology(configFile, { systems, from: folder });
  if (loaded.ok) return { topology: loaded.topology, configFile, dataFolder };
  for (const line of loaded.lines) err.line(line);
  return undefined;
}
