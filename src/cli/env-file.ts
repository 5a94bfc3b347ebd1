import { readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { useClusterKeyFile } from '../foundation/cluster-key/index.ts';
import { parseEnvFile } from '../foundation/text-files/index.ts';
import { testDatabaseVariable } from '../storage/private-servers/index.ts';
import { commandError } from './invocation.ts';
import { displayPath } from './workspace.ts';

/** New values of variables. Undefined removes a variable. */
export type VariableChanges = Readonly<Record<string, string | undefined>>;

/** What this process has taken from `.env`, as opposed to the shell. */
const loadedVariables = new Map<string, string>();

/** Adds the variables of the `.env` beside the config to the environment. Those already set are kept. */
export function loadEnvFile(configFile: string | undefined, folder: string): void {
  if (configFile === undefined) return;
  const variables = readEnvFile(configFile, folder);
  if (variables === undefined) return;

  for (const [name, value] of Object.entries(variables)) {
    if (process.env[name] !== undefined) continue;
    process.env[name] = value;
    loadedVariables.set(name, value);
  }
  loadClusterKeyFromFile(process.env, dirname(configFile));
}

/** Returns how `.env` differs from what `loadEnvFile` has read. The shell's variables are left out. */
export function envFileChanges(configFile: string): VariableChanges {
  const variables = readEnvFile(configFile, dirname(configFile)) ?? {};
  const added = Object.keys(variables).filter((name) => process.env[name] === undefined);
  const changed = [...loadedVariables.keys()].filter(
    (name) => variables[name] !== loadedVariables.get(name),
  );
  return Object.fromEntries([...added, ...changed].map((name) => [name, variables[name]]));
}

function readEnvFile(configFile: string, folder: string): Record<string, string> | undefined {
  const file = join(dirname(configFile), '.env');
  // A folder named `.env` is ignored. It is usually a Python virtual environment.
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return undefined;

  const warn = (text: string): void => void process.stderr.write(`${displayPath(file, folder)}: ${text}\n`);
  try {
    // A line in this file would move every run of the tests unseen, and no replay command would repeat it.
    const { [testDatabaseVariable]: testDatabase, ...variables } = parseEnvFile(readFileSync(file), warn);
    if (testDatabase) warn(`${testDatabaseVariable} is not read from this file: set it in the command.`);
    return variables;
  } catch (error) {
    throw commandError(`${displayPath(file, folder)}: ${(error as Error).message}`);
  }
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
