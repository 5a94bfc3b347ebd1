import { setTimeout } from 'node:timers/promises';
import { loadTopology, type Topology } from '../operations/topology/index.ts';
import { loadEnvFile } from './env-file.ts';
import { limits } from './limits.ts';
import { type ConfigAndDataPathOptions, findConfigAndDataPaths } from './workspace.ts';

/** The systems of the config, for their commands. Without a config, or with a broken one, there are none. */
export interface LoadedSystems {
  readonly topology?: Topology | undefined;
  /** Why the config could not be read, with the `file:line:column` of the error. */
  readonly trouble?: string | undefined;
}

export async function loadSystems(
  options: ConfigAndDataPathOptions,
  folder: string,
): Promise<LoadedSystems> {
  const { configFile } = findConfigAndDataPaths(options, folder);
  if (configFile === undefined) return {};
  loadEnvFile(configFile, folder);
  // Help must be printed whatever a config does, even if it never finishes loading.
  const late = `${configFile} takes longer than ${limits.helpConfigWaitMaxMs / 1000} s to load`;
  const loaded = await Promise.race([
    setTimeout(limits.helpConfigWaitMaxMs, { ok: false, lines: [late] } as const),
    loadTopology(configFile, { from: folder }),
  ]);
  if (loaded.ok) return { topology: loaded.topology };
  return { trouble: loaded.lines.map((line) => `  ${line}`).join('\n') };
}
