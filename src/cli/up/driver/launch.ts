import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import {
  environmentOf,
  type LaunchSettings,
  type ProcessSpec,
} from '../../../operations/topology/index.ts';
import { typeScriptLoaderNodeArguments } from '../../inherit-loader.ts';

/** preload.mjs is not compiled, so it is in `src` in the published package too. */
const preload = new URL('../../../../src/cli/preload.mjs', import.meta.url).href;

/** The additions that options of `up` make to the way a process is launched. */
export interface ExtraLaunchOptions {
  readonly nodeOptions?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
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
  return spawn(process.execPath, [...options, ...nodeArguments(spec)], {
    cwd: settings.workingFolder,
    env: Object.assign(environmentOf(spec, settings), ...extras.map(({ variables }) => variables)),
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
}

export function nodeArguments({ main, args, role }: Pick<ProcessSpec, 'main' | 'args' | 'role'>): string[] {
  const loader = role === 'service' ? typeScriptLoaderNodeArguments : [];
  return ['--import', preload, ...loader, fileURLToPath(main), ...args];
}
