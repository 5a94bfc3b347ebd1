import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnvFile } from '../foundation/std/index.ts';
import { findWorkspace, shown, type WorkspaceOptions } from './workspace.ts';

/** A `.env` that cannot be used. The message names the file and the line. */
export class EnvFileError extends Error {}

/** Adds the variables of the `.env` beside the config to the environment. Those already set are kept. */
export function loadEnvFile(options: WorkspaceOptions, folder: string): void {
  const { configFile } = findWorkspace(options, folder);
  if (configFile === undefined) return;
  const file = join(dirname(configFile), '.env');
  // A folder of that name is usually a Python virtual environment.
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return;
  const warn = (text: string): void => void process.stderr.write(`${shown(file, folder)}: ${text}\n`);
  try {
    for (const [name, value] of Object.entries(parseEnvFile(readFileSync(file), warn)))
      process.env[name] ??= value;
  } catch (error) {
    throw new EnvFileError(`${shown(file, folder)}: ${(error as Error).message}`);
  }
}
