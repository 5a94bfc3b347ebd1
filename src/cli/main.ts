import { readFileSync } from 'node:fs';
import { builtins } from './builtins/index.ts';
import { EnvFileError } from './env-file.ts';
import { exitCodes } from './invocation.ts';
import { limits } from './limits.ts';
import { buildProgram, builtinPrefix, isSystem, loadCommand } from './program.ts';
import { fillSecrets } from './secrets.ts';
import type { LoadedSystems } from './systems.ts';
import { standardOutputs } from './terminal/output.ts';
import type { WorkspaceOptions } from './workspace.ts';

const typed = process.argv.slice(2);
const word = firstWord(typed);
// The supervisor must not block on a slow terminal. Other commands must not lose a line of output.
const outputs = standardOutputs(process.env, { lossy: word.text === 'up' });

const code = await run().catch((error: unknown) => {
  if (!(error instanceof EnvFileError)) throw error;
  outputs.err.line(error.message);
  return exitCodes.failed;
});
const waitMs = word.text === 'up' ? limits.killWaitMaxMs : undefined;
await Promise.all([outputs.out.flushed(waitMs), outputs.err.flushed(waitMs)]);
// The process exits explicitly, because a config may have left a timer or a socket open.
process.exit(code);

async function run(): Promise<number> {
  fillSecrets(process.env);
  const folder = process.cwd();
  const builtin = builtins.find(({ name }) => [name, builtinPrefix + name].includes(word.text ?? ''));
  const known = builtin !== undefined && !builtin.yieldsToSystem;
  let systems: LoadedSystems = {};
  if (
    !known &&
    !word.strange &&
    (builtin || !typed.some((each) => each === '-V' || each === '--version'))
  ) {
    const { loadSystems } = await import('./systems.ts');
    systems = await loadSystems(word.options, folder);
    const isHelp = typed.some((each) => each === '-h' || each === '--help');
    if (word.text === loadCommand) {
      const why = isHelp ? undefined : await noLoadText(systems, word.options, folder);
      if (why !== undefined) {
        outputs.err.line(why);
        return exitCodes.failed;
      }
    } else if (word.text !== undefined && builtin === undefined && !isSystem(word.text, systems)) {
      return unknownCommand(word.text, systems);
    }
  }
  let exitCode: number = exitCodes.fine;
  const surroundings = { folder, environment: process.env, ...outputs };
  const program = buildProgram(surroundings, systems, version(), (finished) => {
    exitCode = finished;
  });
  if (word.text === undefined && !typed.some((each) => each.startsWith('-'))) {
    program.outputHelp();
    return exitCodes.fine;
  }
  try {
    await program.parseAsync(typed, { from: 'user' });
  } catch (error) {
    const {
      name,
      code: reason,
      exitCode: shown,
    } = error as { name?: string; code?: string; exitCode?: number };
    if (name !== 'CommanderError') throw error;
    // A system's name without a subcommand prints its help.
    return shown === 0 || reason === 'commander.help' ? exitCodes.fine : exitCodes.usage;
  }
  return exitCode;
}

/** Explains why no system can be load-tested. Returns undefined if one can. */
async function noLoadText(
  { topology, trouble }: LoadedSystems,
  options: WorkspaceOptions,
  folder: string,
): Promise<string | undefined> {
  if (trouble !== undefined) return `The config cannot be read:\n${trouble}`;
  if (topology?.systems.some(({ load }) => load !== undefined)) return undefined;
  if (topology !== undefined) return 'No system in the config has a load (docs/reference/config.md).';
  const { findWorkspace, noConfigText } = await import('./workspace.ts');
  return noConfigText(findWorkspace(options, folder), options);
}

async function unknownCommand(name: string, { topology, trouble }: LoadedSystems): Promise<number> {
  const { didYouMean } = await import('../operations/topology/index.ts');
  const names = [
    ...builtins.map((each) => each.name),
    loadCommand,
    ...(topology?.systems.map((each) => each.name) ?? []),
  ];
  const guess = didYouMean(name, names);
  outputs.err.line(`There is no command ${name}.${guess} See: npx holdfast --help`);
  if (trouble !== undefined && guess === '') {
    outputs.err.line(
      `The systems' own commands are missing, because the config cannot be read:\n${trouble}`,
    );
  }
  return exitCodes.usage;
}

interface FirstWord {
  readonly text: string | undefined;
  readonly options: WorkspaceOptions;
  /** An unknown option precedes the word, so the word may be that option's value. */
  readonly strange: boolean;
}

/**
 * Parses the command's name and the options that select the config. These precede the name. For `load`, whose
 * own options depend on the config, they may also be mixed in with those.
 */
function firstWord(args: readonly string[]): FirstWord {
  const options: { config?: string; data?: string } = {};
  let text: string | undefined;
  for (let index = 0; index < args.length; index++) {
    const arg = args[index] ?? '';
    if (!arg.startsWith('-')) {
      text ??= arg;
      if (text !== loadCommand) break;
      continue;
    }
    const [, name, value] = /^--(config|data)(?:=(.*))?$/s.exec(arg) ?? [];
    if (name === 'config' || name === 'data') {
      const given = value ?? args[++index];
      if (given !== undefined) options[name] = given;
    } else if (text === undefined && !['-h', '--help', '-V', '--version'].includes(arg)) {
      return { text, options, strange: true };
    }
  }
  return { text, options, strange: false };
}

function version(): string {
  const file = new URL('../../package.json', import.meta.url);
  return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;
}
