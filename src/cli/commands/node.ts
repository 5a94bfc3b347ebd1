import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { typeScriptLoaderNodeArguments } from '../inherit-loader.ts';
import type { CliCommandHandler } from '../invocation.ts';

export const runNodeCommand: CliCommandHandler = async ({ args, environment }) => {
  const child = spawn(process.execPath, [...typeScriptLoaderNodeArguments, ...args], {
    stdio: 'inherit',
    env: environment,
  });
  // SIGINT is not forwarded, because the terminal sends Ctrl-C to the child too.
  process.on('SIGINT', () => {});
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
};
