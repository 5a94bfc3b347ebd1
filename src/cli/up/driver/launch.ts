import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import {
  environmentOf,
  type LaunchSettings,
  type ProcessSpec,
} from '../../../operations/topology/index.ts';

/** It is not compiled, so it lies in `src` in the package too. */
const resolver = new URL('../../../../src/cli/resolve.mjs', import.meta.url).href;

/**
 * Spawns a process in its own session, so that Ctrl-C and SIGHUP reach only `up`, which stops the others in
 * order. The process detects the death of `up` through its IPC channel.
 */
export function launch(spec: ProcessSpec, settings: LaunchSettings): ChildProcess {
  return spawn(process.execPath, nodeArguments(spec), {
    cwd: settings.workingFolder,
    env: environmentOf(spec, settings),
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
}

export function nodeArguments({ main, args }: ProcessSpec): string[] {
  return ['--import', resolver, fileURLToPath(main), ...args];
}
