import { channel } from 'node:diagnostics_channel';
import { resolve } from 'node:path';
import type { ServiceDefinition } from '../define.ts';
import { runProcess } from './process.ts';
import type { StartOptions } from './running.ts';
import { startService } from './start.ts';

export type RunOptions = Omit<StartOptions, 'env' | 'log' | 'onState' | 'onBug'>;

/**
 * Runs a service until the process exits. It is the last call of a `main.ts`.
 * - On SIGTERM, SIGINT or SIGHUP it drains and exits with 0. A second Ctrl-C exits with 1 at once.
 * - If its parent is gone (the IPC channel closes), it drains within a second and exits with 0.
 * - On a bug (an uncaught error, an unhandled rejection, a failed assertion) it logs FATAL and exits with 1.
 * - If it cannot start, it logs one clear line and exits with 1.
 * - Under `holdfast db` it reports on its database or migrates it, without serving, and exits.
 */
export async function runService(definition: ServiceDefinition, options: RunOptions): Promise<void> {
  // `holdfast diff` subscribes to this channel to receive the definition, and then ends the process.
  const definitions = channel('holdfast:definition');
  if (definitions.hasSubscribers) return definitions.publish(definition);

  const command = process.env.HOLDFAST_DATABASE_COMMAND;
  if (command)
    return (await import('../storage/database-command.ts')).runDatabaseCommand(
      command,
      definition,
      options.host,
    );

  // A service that is started by hand keeps the record of its database in its DATA_DIR.
  const { DATA_DIR: dataDir, HOLDFAST_DATA_FOLDER: dataFolder = resolve('.holdfast') } = process.env;
  if (!dataDir) process.env.HOLDFAST_DEFAULT_FOLDER = dataFolder;
  else if (definition.database !== undefined && dataDir !== ':memory:')
    process.env.HOLDFAST_DATA_FOLDER = dataFolder;

  await runProcess(definition, options.host, (hooks) =>
    startService(definition, { ...options, ...hooks, env: process.env }),
  );
}
