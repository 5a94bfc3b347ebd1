import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseEnv } from 'node:util';
import {
  checkOptions,
  describeError,
  HoldfastError,
  type KnownOptions,
} from '../../foundation/std/index.ts';
import { decodeTextFile } from '../../foundation/text-files/index.ts';
import {
  type DatabaseSchemaSource,
  nodeCommandsOf,
  type OpenApiOrHarFile,
  type SimulatedProgram,
} from '../../verification/simulate/index.ts';
import { type ProcessEnvironment, ThreadModuleLoader } from '../../verification/virtual-node/index.ts';

/** A Node program that knows nothing of Holdfast. Paths are relative to `cwd`. */
export interface ProgramOptions {
  /**
   * The entry file that `node` would be given. It is not needed for a `command` service of the config, whose
   * command names the file.
   */
  readonly main?: string | URL | undefined;
  readonly args?: readonly string[] | undefined;
  /** The working folder, whose `.env` is read; the current one by default. */
  readonly cwd?: string | URL | undefined;
  readonly env?: Readonly<ProcessEnvironment> | undefined;
  /** A shell command that creates the tables. It can reach only the simulation's database. */
  readonly migrate?: string | undefined;
  /** An SQL file that creates the tables. */
  readonly schema?: string | URL | undefined;
  /** The name of another program, whose database this one shares. */
  readonly database?: string | undefined;
  /** An OpenAPI document to generate calls from. */
  readonly openapi?: string | URL | undefined;
  /** A HAR file to take calls from. */
  readonly requests?: string | URL | undefined;
  /**
   * The packages whose addons may be loaded where the kernel cannot confine them, although they can open
   * connections. Such an addon can reach real servers and files.
   */
  readonly allowAddons?: readonly string[] | undefined;
}

/** How Node is started. */
export interface NodeCommand extends ProgramOptions {
  readonly preloads?: readonly (readonly ['require' | 'import', string])[];
}

export const simulatedRedisUrl = 'redis://redis.simulated:6379';

const programOptions: KnownOptions<ProgramOptions> = {
  main: true,
  args: true,
  cwd: true,
  env: true,
  migrate: true,
  schema: true,
  database: true,
  openapi: true,
  requests: true,
  allowAddons: true,
};

const reservedNames = ['registry', 'gateway', 'redis'];
const takesValue = /^(-r|--require|--import|--env-file(-if-exists)?)$/;

function refuse(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

const pathOf = (given: string | URL): string => (given instanceof URL ? fileURLToPath(given) : given);

const pathIn = ({ cwd = '.' }: ProgramOptions, path: string | URL): string =>
  resolve(pathOf(cwd), pathOf(path));

export function checkSimulatedProgramOptions(programs: Readonly<Record<string, ProgramOptions>>): void {
  for (const [name, options] of Object.entries(programs)) {
    if (
      !/^[a-z][\w-]*$/i.test(name) ||
      reservedNames.includes(name) ||
      typeof (options ?? 0) !== 'object'
    ) {
      refuse(`programs cannot have "${name}" as given. Write: programs: { app: { main: './server.js' } }`);
    }
    checkOptions('A program', options, programOptions);

    for (const key of ['args', 'allowAddons'] as const) {
      if (!Array.isArray(options[key] ?? []))
        refuse(`${key} of the program ${name} must be a list of strings.`);
    }
  }
}

function readEnvFile(file: string): ProcessEnvironment {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return {};

  try {
    return parseEnv(decodeTextFile(readFileSync(file)));
  } catch (error) {
    throw new HoldfastError('invalid_argument', `${file}: ${describeError(error)}`);
  }
}

/** Returns undefined unless the shell command does nothing but start Node with a file. */
export function parseNodeCommand(command: string, cwd: string): NodeCommand | undefined {
  const [only, ...more] = nodeCommandsOf(command, cwd) ?? [];
  if (only === undefined || more.length > 0) return undefined;

  const words = [...only.args];
  const preloads: ['require' | 'import', string][] = [];
  const fromFiles: ProcessEnvironment = {};
  while (words[0]?.startsWith('-')) {
    const [flag = '', inline] = (words.shift() as string).split('=');
    if (/^(-e|-p|--eval|--print|--run)$/.test(flag)) return undefined;
    if (!takesValue.test(flag)) continue;

    const value = inline ?? words.shift() ?? '';
    if (flag.startsWith('--env-file')) Object.assign(fromFiles, readEnvFile(resolve(cwd, value)));
    else preloads.push([flag === '--import' ? 'import' : 'require', value]);
  }

  const [main, ...args] = words;
  return main === undefined ? undefined : { main, args, cwd, preloads, env: { ...fromFiles, ...only.env } };
}

function mainFileOf(name: string, start: NodeCommand): string {
  if (start.main === undefined) refuse(`The program ${name} needs \`main\`, the file that starts it.`);
  const path = pathIn(start, start.main);
  try {
    return createRequire(path).resolve(path);
  } catch {
    return refuse(`There is no file ${path}. Build the program, and name the file that node is given.`);
  }
}

/**
 * Builds a program's environment. It may contain real addresses, because the simulation never connects to
 * them.
 */
function environmentFor(name: string, start: NodeCommand, given: ProcessEnvironment): ProcessEnvironment {
  const inherited = Object.entries({ ...readEnvFile(pathIn(start, '.env')), ...process.env });
  const env = {
    PORT: '3000',
    PGUSER: 'postgres',
    // A value with `${...}` references is omitted, so that the program's own `.env` loader expands it.
    ...Object.fromEntries(
      inherited.filter(([key, value]) => !key.startsWith('HOLDFAST_') && !/\$\{/.test(value ?? '')),
    ),
    PWD: pathIn(start, '.'),
    DATABASE_URL: `postgres://postgres:postgres@postgres.simulated:5432/${start.database ?? name}`,
    ...given,
    ...start.env,
  };
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value !== undefined));
}

export interface SimulatedProgramPlacement
  extends Pick<SimulatedProgram, 'service' | 'instance' | 'port' | 'env' | 'args'> {
  readonly servicePort: number;
  readonly dataFolder: string;
  /** Whether the scenario asks for `REDIS_URL`. */
  readonly wantsRedis: boolean;
}

export function simulatedStandaloneProgram(
  start: NodeCommand,
  placement: SimulatedProgramPlacement,
): SimulatedProgram {
  const { service, instance, port, servicePort, dataFolder } = placement;
  const mainFile = mainFileOf(service, start);
  const workingFolder = pathIn(start, '.');
  const scratchFolder = join(dataFolder, 'files');
  const expectsRedis = placement.wantsRedis || Boolean(environmentFor(service, start, {}).REDIS_URL);

  return {
    service,
    instance,
    port,
    args: [...(start.args ?? []), ...(placement.args ?? [])],
    env: environmentFor(service, start, placement.env),
    standalone: {
      mainFile,
      workingFolder,
      scratchFolder,
      servicePort,
      database: start.database ?? service,
      allowAddons: start.allowAddons ?? [],
      addedRedisHost: expectsRedis ? undefined : new URL(simulatedRedisUrl).hostname,
    },
    async main() {
      const modules = new ThreadModuleLoader();
      for (const [how, specifier] of start.preloads ?? []) {
        await modules.preload(how, specifier, join(workingFolder, 'package.json'));
      }
      await modules.load(pathToFileURL(mainFile).href, { isMain: true });
    },
  };
}

export function requestDefinitionFilesOf(service: string, start: NodeCommand): OpenApiOrHarFile[] {
  return (['openapi', 'requests'] as const).flatMap((kind) => {
    const given = start[kind];
    return given === undefined ? [] : [{ kind, service, file: pathIn(start, given) }];
  });
}

export function databaseSchemaSourcesOf(
  start: NodeCommand,
  { service, env }: SimulatedProgram,
): DatabaseSchemaSource[] {
  const { migrate: command, schema, database = service } = start;
  if (command === undefined && schema === undefined) return [];
  const sqlFile = schema === undefined ? undefined : pathIn(start, schema);
  return [{ database, command, sqlFile, env, workingFolder: pathIn(start, '.') }];
}
