import { readFileSync } from 'node:fs';
import { CommanderError } from 'commander';
import { didYouMean, HoldfastError } from '../foundation/std/index.ts';
import { builtinCommands } from './builtins/index.ts';
import { passLoaderToThreadsAndForks } from './inherit-loader.ts';
import { commandError, exitCodes, UsageError } from './invocation.ts';
import { limits } from './limits.ts';
import { ownCommand } from './own-command.ts';
import {
  buildCommanderProgram,
  builtinCommandPrefix,
  isSystemName,
  loadTestCommandName,
} from './program.ts';
import { expandSecretPlaceholders } from './secrets.ts';
import type { LoadedSystems } from './systems.ts';
import { standardOutputs } from './terminal/output.ts';
import {
  type ConfigAndDataPathOptions,
  findConfigAndDataPaths,
  missingConfigMessage,
} from './workspace.ts';

// Commands change their folder and start other processes, which must print the same command.
process.env.HOLDFAST_STARTED_AS = ownCommand();

const typed = process.argv.slice(2);
const word = firstWord(typed);
// The supervisor must not block on a slow terminal. Other commands must not lose a line of output.
const outputs = standardOutputs(process.env, { lossy: word.text === 'up' });

try {
  await run();
} catch (error) {
  process.exitCode = report(error);
}
const waitMs = word.text === 'up' ? limits.killWaitMaxMs : undefined;
await Promise.all([outputs.out.flushed(waitMs), outputs.err.flushed(waitMs)]);
// The process exits explicitly, because a config may have left a timer or a socket open.
process.exit();

async function run(): Promise<void> {
  expandSecretPlaceholders(process.env);
  const folder = process.cwd();
  const builtin = builtinCommands.find(({ name }) =>
    [name, builtinCommandPrefix + name].includes(word.text ?? ''),
  );
  // This precedes the config, which may import a module that starts a thread.
  if (builtin?.name === 'serve') passLoaderToThreadsAndForks();

  const known = builtin !== undefined && !builtin.yieldsToSystem;
  let systems: LoadedSystems = {};
  if (
    !known &&
    !word.followsUnknownOption &&
    (builtin || !typed.some((each) => each === '-V' || each === '--version'))
  ) {
    const { loadSystems } = await import('./systems.ts');
    systems = await loadSystems(word.options, folder);
    const isHelp = typed.some((each) => each === '-h' || each === '--help');
    if (word.text === loadTestCommandName) {
      if (!isHelp) requireLoad(systems, folder);
    } else if (word.text !== undefined && builtin === undefined && !isSystemName(word.text, systems)) {
      throw unknownCommand(word.text, systems);
    }
  }
  const program = buildCommanderProgram(
    { folder, environment: process.env, ...outputs },
    systems,
    version(),
  );
  if (word.text === undefined && !typed.some((each) => each.startsWith('-'))) program.outputHelp();
  else await program.parseAsync(typed, { from: 'user' });
}

/** Prints an expected error, unless commander has done so, and returns the exit code. */
function report(error: unknown): number {
  if (error instanceof CommanderError) {
    // A system's name without a subcommand prints its help.
    return error.exitCode === 0 || error.code === 'commander.help' ? exitCodes.fine : exitCodes.usage;
  }
  if (!(error instanceof HoldfastError)) throw error;
  outputs.err.line(error.message);
  return error instanceof UsageError ? exitCodes.usage : exitCodes.failed;
}

/** Throws if no system of the config has a load generator. */
function requireLoad({ topology, trouble }: LoadedSystems, folder: string): void {
  if (trouble !== undefined) throw commandError(`The config cannot be read:\n${trouble}`);
  if (topology === undefined)
    throw commandError(missingConfigMessage(findConfigAndDataPaths(word.options, folder), word.options));
  if (topology.systems.every(({ load }) => load === undefined))
    throw commandError('No system in the config has a load (docs/reference/config.md).');
}

function unknownCommand(name: string, { topology, trouble }: LoadedSystems): UsageError {
  const names = [...builtinCommands, { name: loadTestCommandName }, ...(topology?.systems ?? [])].map(
    (each) => each.name,
  );
  const guess = didYouMean(name, names);
  const text = `There is no command ${name}.${guess} See: npx holdfast --help`;
  if (trouble === undefined || guess !== '') return new UsageError(text);
  const why = `The systems' own commands are missing, because the config cannot be read:\n${trouble}`;
  return new UsageError(`${text}\n${why}`);
}

interface FirstWord {
  readonly text: string | undefined;
  readonly options: ConfigAndDataPathOptions;
  /** An unknown option precedes the presumed command name, which may therefore be that option's value. */
  readonly followsUnknownOption: boolean;
}

/**
 * Parses the command's name and the options that select the config, which precede the name. For `load`, whose
 * own options depend on the config, the two kinds of options may also be mixed.
 */
function firstWord(args: readonly string[]): FirstWord {
  const options: { config?: string; data?: string } = {};
  let text: string | undefined;
  for (let index = 0; index < args.length; index++) {
    const arg = args[index] ?? '';
    if (!arg.startsWith('-')) {
      text ??= arg;
      if (text !== loadTestCommandName) break;
      continue;
    }
    const [, name, value] = /^--(config|data)(?:=(.*))?$/s.exec(arg) ?? [];
    if (name === 'config' || name === 'data') {
      const given = value ?? args[++index];
      if (given !== undefined) options[name] = given;
    } else if (text === undefined && !['-h', '--help', '-V', '--version'].includes(arg)) {
      return { text, options, followsUnknownOption: true };
    }
  }
  return { text, options, followsUnknownOption: false };
}

function version(): string {
  const file = new URL('../../package.json', import.meta.url);
  return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;
}
