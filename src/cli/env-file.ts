import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { decodeTextFile } from '../foundation/std/index.ts';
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
  try {
    for (const [name, value] of Object.entries(parseEnvFile(readFileSync(file))))
      process.env[name] ??= value;
  } catch (error) {
    throw new EnvFileError(`${shown(file, folder)}: ${(error as Error).message}`);
  }
}

const assignment =
  /^[ \t]*(?:export[ \t]+)?[\w.-]+[ \t]*=[ \t]*(?:"[^"]*"|'[^']*'|`[^`]*`|(?!["'` \t])).*/gm;

/** Node's `.env` syntax. Throws on a line that Node would skip or misread, without showing its secrets. */
export function parseEnvFile(bytes: Uint8Array): NodeJS.Dict<string> {
  const text = decodeTextFile(bytes).text.replace(/\r\n?/g, '\n');
  const rest = text.replace(assignment, (found) => found.replace(/[^\n]/g, ''));
  const wrong = rest.split('\n').flatMap((line, index) => (/^\s*(#|$)/.test(line) ? [] : index + 1));
  // One at a time: Node takes an indented comment for an assignment.
  const entries = (text.match(assignment) ?? []).flatMap((each) => Object.entries(parseEnv(each.trim())));
  if (wrong.length === 0) return Object.fromEntries(entries);
  throw new Error(`line ${wrong.join(', ')} must be NAME=value with its quotes closed, or a # comment.`);
}
