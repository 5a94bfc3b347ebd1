import { type SpawnOptions, spawn } from 'node:child_process';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { isGeneratedTableTypes } from '../../db-types.ts';
import type { VariableChanges } from '../../env-file.ts';
import { limits } from '../../limits.ts';
import { ownBinFile } from '../../own-command.ts';
import type { ConfigContents } from './config-contents.ts';

/** The files that a service consists of, and why they cannot run, if they cannot. */
export interface ServiceSourceFiles {
  readonly files: readonly string[];
  readonly error: string | undefined;
}

type RunBounds = Pick<SpawnOptions, 'signal' | 'timeout'>;

// The running `up` of an earlier release may load this file, and its `launch.ts` does not export this URL.
const preload = new URL('../../../../src/cli/preload.mjs', import.meta.url).href;

const commandOf = (program: URL): string[] => [
  process.execPath,
  '--import',
  preload,
  fileURLToPath(program),
];

const link = commandOf(new URL('./link.ts', import.meta.url));
const printRoutes = commandOf(new URL('./print-routes.ts', import.meta.url));

/** The command that checks a file's syntax without running it, by extension. */
const syntaxChecks: Readonly<Record<string, readonly string[]>> = {
  '.js': [process.execPath, '--check'],
  '.cjs': [process.execPath, '--check'],
  '.mjs': [process.execPath, '--check'],
  '.ts': link,
  '.tsx': link,
  '.py': ['python3', '-c', 'import ast, sys; ast.parse(open(sys.argv[1], "rb").read(), sys.argv[1])'],
};

/** Returns the modules from which a process starts. `named` are those that the config tells it to load. */
export function entryModulesOf(
  { main, program }: ProcessSpec,
  named: readonly string[],
  folder: string,
): string[] {
  if (program?.command !== undefined) return [];
  return [fileURLToPath(main), program?.module ?? [], named].flat().map((entry) => resolve(folder, entry));
}

/** Finds the source files of a `command` service, and checks those in `changed`. */
export async function checkCommandSources(
  program: { readonly command: string; readonly watch?: readonly string[] | undefined },
  folder: string,
  changed: ReadonlySet<string>,
): Promise<ServiceSourceFiles> {
  const files = commandFiles(program.command, program.watch, folder);
  for (const file of files.filter((each) => changed.has(each))) {
    const check = syntaxChecks[extname(file)];
    const { error } = check === undefined ? { error: undefined } : await run([...check, file]);
    if (error !== undefined) return { files, error };
  }
  return { files, error: undefined };
}

/** Finds and checks modules and the files that they import. Packages are left out. */
export type ModuleChecker = (entries: readonly string[]) => Promise<ServiceSourceFiles>;

const isEditable = (file: string): boolean => !file.split(sep).includes('node_modules');

export const importedFiles: ModuleChecker = async (entries) => {
  const editable = entries.filter(isEditable);
  if (editable.length === 0) return { files: [], error: undefined };

  const { message = [], error } = await run([...link, ...editable]);
  return { files: message as readonly string[], error };
};

/**
 * Checks all these modules in one process, which links their common imports only once. Resolves to a checker
 * that reads the result. If a module is faulty, that checker tries each request by itself, to tell which.
 */
export async function checkTogether(modules: readonly string[]): Promise<ModuleChecker> {
  const editable = [...new Set(modules.filter(isEditable))];
  const { message, error } = await run([...link, '--each', ...editable]);
  if (error !== undefined || message === undefined) return importedFiles;

  const lists = message as readonly (readonly string[])[];
  return async (entries) => {
    const files = entries.flatMap((entry) => lists[editable.indexOf(entry)] ?? []);
    return { files, error: undefined };
  };
}

/** Loads the config again. Resolves to its contents, or to a description of what is wrong. */
export async function reloadConfig(
  file: string,
  systems: readonly string[],
  variables: VariableChanges = {},
): Promise<ConfigContents | string> {
  const command = [...printRoutes, '--processes', file, ...systems];
  const { message, error } = await run(command, variables);
  return error ?? (message as ConfigContents | undefined) ?? 'The config could not be loaded.';
}

/** Runs `holdfast db types` for the services with generated types. Resolves to a line for each change. */
export async function refreshTableTypes(
  candidates: readonly { readonly service: string; readonly tableTypesFile: string | undefined }[],
  configFile: string,
  bounds?: RunBounds,
): Promise<string[]> {
  const generated = candidates.flatMap(({ service, tableTypesFile: file }) => {
    if (file === undefined || !existsSync(file)) return [];

    const before = readFileSync(file, 'utf8');
    return isGeneratedTableTypes(before) ? [{ service, file, before }] : [];
  });
  if (generated.length === 0) return [];

  const services = generated.map(({ service }) => service);
  const command = [process.execPath, ownBinFile, '--config', configFile, 'db', 'types', ...services];
  const { error } = await run(command, {}, bounds);

  const changed = generated.filter(({ file, before }) => readFileSync(file, 'utf8') !== before);
  const lines = changed.map(({ file }) => `${basename(file)} has the new table types.`);
  return error === undefined
    ? lines
    : [...lines, 'Not all table types are refreshed:', ...error.split('\n')];
}

/**
 * Returns the source files of a `command` service. Without globs, they are the files of the same type as each
 * file that the command names, in its folder and below.
 */
function commandFiles(command: string, globs: readonly string[] | undefined, folder: string): string[] {
  const isFile = (name: string): boolean => {
    return statSync(resolve(folder, name), { throwIfNoEntry: false })?.isFile() === true;
  };
  const named = command.split(/[\s'"]+/).filter((word) => /^[^/].{0,200}\.\w+$/.test(word) && isFile(word));
  const patterns = globs ?? named.map((name) => join(dirname(name), '**', `*${extname(name)}`));
  const exclude = (name: string): boolean => /(^|[\\/])(node_modules|venv)$/.test(name);
  return globSync([...patterns], { cwd: folder, exclude })
    .filter(isFile)
    .map((name) => resolve(folder, name));
}

/** Resolves to the last message that the program sent, and to what it printed if it failed. */
function run(
  command: readonly string[],
  variables: VariableChanges = {},
  { signal, timeout = limits.sourceCheckMaxMs }: RunBounds = {},
): Promise<{ message: unknown; error: string | undefined }> {
  const [program = '', ...args] = command;
  const child = spawn(program, args, {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    // The shared build would hide which files a module imports.
    env: { ...process.env, ...variables, NODE_NO_WARNINGS: '1', HOLDFAST_BUILD: 'off' },
    timeout,
    signal,
  });
  let message: unknown;
  let output = '';
  child.on('message', (sent) => {
    message = sent;
  });
  child.stderr?.on('data', (chunk) => {
    output += String(chunk);
  });
  return new Promise((resolve) => {
    // If the checker cannot be started, the check passes, and the restart itself shows any error.
    child.on('error', () => signal?.aborted || resolve({ message, error: undefined }));
    child.on('close', (code) => {
      const [first = ''] = output.split(/\n\s+at |\nNode\.js v/);
      // Node first quotes the lines of its own code that have thrown the error again.
      const error = first.replace(/^(\s*node:.*\n.*\n.*\n)+/, '').trim() || 'The check did not finish.';
      resolve({ message, error: code === 0 ? undefined : error });
    });
  });
}
