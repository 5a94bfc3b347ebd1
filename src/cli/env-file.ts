import { readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { useClusterKeyFile } from '../foundation/cluster-key/index.ts';
import { parseEnvFile } from '../foundation/std/index.ts';
import { commandError } from './invocation.ts';
import { displayPath } from './workspace.ts';

/** Adds the variables of the `.env` beside the config to the environment. Those already set are kept. */
export function loadEnvFile(configFile: string | undefined, folder: string): void {
  if (configFile === undefined) return;
  const file = join(dirname(configFile), '.env');
  // A folder named `.env` is ignored. It is usually a Python virtual environment.
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return;
  const warn = (text: string): void => void process.stderr.write(`${displayPath(file, folder)}: ${text}\n`);
  try {
    for (const [name, value] of Object.entries(parseEnvFile(readFileSync(file), warn)))
      process.env[name] ??= value;
  } catch (error) {
    throw commandError(`${displayPath(file, folder)}: ${(error as Error).message}`);
  }
  loadClusterKeyFromFile(process.env, dirname(configFile));
}

/** Sets `CLUSTER_KEY` from `CLUSTER_KEY_FILE`, whose path it makes absolute for child processes. */
export function loadClusterKeyFromFile(environment: NodeJS.ProcessEnv, folder: string): void {
  if (!environment.CLUSTER_KEY_FILE) return;
  environment.CLUSTER_KEY_FILE = resolve(folder, environment.CLUSTER_KEY_FILE);
  try {
    environment.CLUSTER_KEY = useClusterKeyFile(environment.CLUSTER_KEY_FILE);
  } catch (error) {
    throw commandError(`CLUSTER_KEY_FILE ${(error as Error).message}`);
  }
}
