import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { shellQuote } from '../../foundation/std/index.ts';
import { type CommandInvocation, UsageError } from '../invocation.ts';
import { ownCommand } from '../own-command.ts';
import type { SimulationWorkerTask } from './wire.ts';

const programFlags = ['program', 'migrate', 'schema', 'openapi', 'requests'] as const;

/** The task of `--program`, or of a scenario file where there is no config. Otherwise returns undefined. */
export function programSimulationTaskOf({
  args: [scenario],
  options,
  folder,
  configFile,
}: CommandInvocation): SimulationWorkerTask | undefined {
  const { program: main, migrate, schema, openapi, requests, postgres } = options;
  const given = programFlags.filter((flag) => options[flag] !== undefined);
  const isScenarioAlone =
    (configFile ?? options.config ?? options.from) === undefined &&
    scenario !== undefined &&
    existsSync(resolve(folder, scenario));
  if (given.length === 0 && !isScenarioAlone) return undefined;

  if (main === undefined && scenario === undefined)
    throw new UsageError(`--${given[0]} needs --program, the file that starts the application.`);
  if ((scenario ?? openapi ?? requests) === undefined) {
    throw new UsageError(
      'Say how the program is called: --requests <file.har>, --openapi <file>, or a scenario.',
    );
  }
  // `--postgres` needs an explicit URL here, because an application's DATABASE_URL may be that of production.
  if (postgres === true)
    throw new UsageError('With --program, --postgres needs a URL. Without it a private server is used.');

  const command = [
    `${ownCommand()} simulate`,
    scenario && shellQuote(scenario),
    ...given.map((flag) => `--${flag} ${shellQuote(options[flag] ?? '')}`),
    options.only && `--only ${shellQuote(options.only)}`,
    options.accept && `--accept ${shellQuote(options.accept)}`,
    postgres && '--postgres <url>',
  ];
  return {
    folder,
    program:
      given.length === 0
        ? undefined
        : { ...(main !== undefined && { main }), migrate, schema, openapi, requests },
    hasPrograms: true,
    configFile: undefined,
    systems: undefined,
    file: scenario && resolve(folder, scenario),
    isGenerated: (openapi ?? requests) !== undefined,
    postgres,
    bug: undefined,
    reportFolder: join(folder, '.holdfast', 'simulations'),
    command: command.filter(Boolean).join(' '),
  };
}
