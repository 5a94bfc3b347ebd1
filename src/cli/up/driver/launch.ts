import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import {
  environmentOf,
  type LaunchSettings,
  type ProcessSpec,
} from '../../../operations/topology/index.ts';

/** resolve.mjs is not compiled, so it is in `src` in the published package too. */
const resolver = new URL('../../../../src/cli/resolve.mjs', import.meta.url).href;

/** Node's arguments that let a user's own program import TypeScript. */
export const typeScriptLoaderNodeArguments = [
  '--import',
  new URL('../../../entries/register/index.ts', import.meta.url).href,
];

/**
 * Only `npm start` has bundles, and it pins the version of Node, so V8's options are known. By default V8
 * keeps the garbage of the start for 30 s, and then collects it while the process should be idle.
 */
const bundleNodeArguments = [
  '--gc-memory-reducer-start-delay-ms=5000',
  '--memory-reducer-delay-ms=3000',
  '--import',
  resolver,
];

/** The additions that options of `up` make to the way a process is launched. */
export interface ExtraLaunchOptions {
  readonly nodeOptions?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** A JavaScript file that runs in place of the program, and without the TypeScript loader's memory. */
  readonly bundle?: string | undefined;
}

/**
 * Spawns a process in its own session, so that Ctrl-C and SIGHUP reach only `up`, which stops the others in
 * order. The process detects the death of `up` through its IPC channel.
 */
export function launchProcess(
  spec: ProcessSpec,
  settings: LaunchSettings,
  extras: readonly ExtraLaunchOptions[] = [],
): ChildProcess {
  const options = extras.flatMap(({ nodeOptions = [] }) => nodeOptions);
  const bundle = extras.find((each) => each.bundle !== undefined)?.bundle;
  const program =
    bundle === undefined ? nodeArguments(spec) : [...bundleNodeArguments, bundle, ...spec.args];
  return spawn(process.execPath, [...options, ...program], {
    cwd: settings.workingFolder,
    env: Object.assign(environmentOf(spec, settings), ...extras.map(({ variables }) => variables)),
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
}

export function nodeArguments({ main, args, role }: ProcessSpec): string[] {
  const loader = role === 'service' ? typeScriptLoaderNodeArguments : [];
  return ['--import', resolver, ...loader, fileURLToPath(main), ...args];
}
