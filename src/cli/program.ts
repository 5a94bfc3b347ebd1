import { Command, Help, Option } from 'commander';
import type { Topology } from '../operations/topology/index.ts';
import { type BuiltinCommand, builtinCommands } from './builtins/index.ts';
import { loadEnvFile } from './env-file.ts';
import { type CommandInvocation, exitCodes } from './invocation.ts';
import type { LoadedSystems } from './systems.ts';
import type { TerminalOutput } from './terminal/output.ts';
import { commandOptionsOf, findConfigAndDataPaths } from './workspace.ts';

/** The options of this command come from the systems, so parsing it needs the config. */
export const loadTestCommandName = 'load';

export const builtinCommandPrefix = 'holdfast:';

/** Whether `holdfast <name>` means a system of the config. */
export function isSystemName(name: string, { topology }: LoadedSystems): boolean {
  return topology?.systems.some((system) => system.name === name && system.commands.length > 0) ?? false;
}

type Surroundings = Pick<CommandInvocation, 'folder' | 'environment' | 'out' | 'err'>;

/** Builds the commander program. The command that runs sets `process.exitCode`. */
export function buildCommanderProgram(
  surroundings: Surroundings,
  systems: LoadedSystems,
  version: string,
): Command {
  const program = new Command('holdfast')
    .description('Runs services that keep working when parts of them fail.')
    .usage('[options] <command>')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this; after a command, about that command')
    .helpCommand(false)
    .enablePositionalOptions()
    .addHelpText('after', () => helpTail(surroundings.out, systems));
  configure(program, surroundings);
  addPlaces(program);
  for (const builtin of builtinCommands) {
    // If a system has the same name as a newer built-in command, the system keeps the name, and the command
    // becomes `holdfast:<name>`.
    const name = isSystemName(builtin.name, systems)
      ? `${builtinCommandPrefix}${builtin.name}`
      : builtin.name;
    addBuiltin(program, { ...builtin, name }, surroundings);
  }
  if (systems.topology !== undefined) addSystems(program, systems.topology, surroundings);
  addLoads(program, systems, surroundings);
  return program;
}

/** Adds the options that select the workspace. */
function addPlaces(command: Command): void {
  command
    .option('--config <file>', 'the topology (holdfast.config.ts, here or in a folder above)')
    .option('--data <folder>', 'where logs, keys and data are (.holdfast beside the config)');
}

/** Adds a command whose usage errors refer to its own help. */
function addCommand(parent: Command, nameAndArgs: string, summary: string): Command {
  const command = parent.command(nameAndArgs).description(summary);
  const path = parent.parent === null ? command.name() : `${parent.name()} ${command.name()}`;
  return command.configureOutput({ outputError: (text, write) => write(errorText(text, `${path} `)) });
}

function invocationOf(command: Command, surroundings: Surroundings): CommandInvocation {
  const options = command.optsWithGlobals<CommandInvocation['options']>();
  // Services, and the processes that a command starts, print commands too.
  const commandOptions = commandOptionsOf(options, surroundings.folder);
  surroundings.environment.HOLDFAST_STARTED_WITH = commandOptions;
  surroundings.out.commandOptions = commandOptions;
  surroundings.err.commandOptions = commandOptions;

  return {
    ...surroundings,
    ...findConfigAndDataPaths(options, surroundings.folder),
    args: command.args,
    options,
  };
}

function addBuiltin(program: Command, builtin: BuiltinCommand, surroundings: Surroundings): void {
  const { name, args, summary, group, options, examples, load } = builtin;
  const command = addCommand(program, args === undefined ? name : `${name} ${args}`, summary)
    .helpGroup(group)
    .helpOption('-h, --help', 'print this')
    .addHelpText('after', `\n${exampleLines('Examples:', examples).join('\n')}`);
  for (const [flags, meaning] of options ?? []) command.option(flags, meaning);
  if (builtin.passThrough) command.allowUnknownOption().passThroughOptions();
  else addPlaces(command);
  command.action(async () => {
    const invocation = invocationOf(command, surroundings);
    loadEnvFile(invocation.configFile, invocation.folder);
    const run = await load();
    process.exitCode = (await run(invocation)) ?? exitCodes.fine;
  });
}

function addSystems(program: Command, topology: Topology, surroundings: Surroundings): void {
  for (const { name, summary = `commands of the system ${name}`, commands } of topology.systems) {
    if (commands.length === 0) continue;
    const parent = addCommand(program, name, summary)
      .usage('<command> [arguments]')
      .helpGroup('Commands of the systems in the config:')
      .helpCommand(false)
      .enablePositionalOptions();
    addPlaces(parent);
    for (const contributed of commands) {
      const command = parent
        .command(contributed.name)
        .description(contributed.summary)
        .usage(contributed.usage ?? ' ')
        .argument('[arguments...]')
        .allowUnknownOption()
        .passThroughOptions();
      contributedUsage.set(command, contributed.usage ?? '');
      command.action(async () => {
        const { runCustomSubcommand } = await import('./commands/system.ts');
        process.exitCode = await runCustomSubcommand(
          contributed,
          topology,
          invocationOf(command, surroundings),
        );
      });
    }
  }
}

/** `holdfast load <system>`, with the options that the system has for it. */
function addLoads(program: Command, { topology }: LoadedSystems, surroundings: Surroundings): void {
  const parent = addCommand(
    program,
    loadTestCommandName,
    'put a system under load, and check the responses',
  )
    .usage('<system> [options]')
    .helpGroup('Put it to the test:')
    .helpCommand(false)
    .enablePositionalOptions();
  contributedUsage.set(parent, '<system>');
  addPlaces(parent);
  for (const { name, load } of topology?.systems ?? []) {
    if (topology === undefined || load === undefined) continue;
    const command = addCommand(parent, name, load.summary).usage('[options]');
    const options = (load.options ?? []).map(([flags, meaning]) => new Option(flags, meaning));
    for (const option of options) command.addOption(option);
    addPlaces(command);
    command.action(async () => {
      const { runSystemLoadTest } = await import('./commands/load.ts');
      const given = options.flatMap((option) => {
        const value = command.getOptionValue(option.attributeName()) as string | true | undefined;
        return value === undefined ? [] : [[option.name(), value] as const];
      });
      const invocation = invocationOf(command, surroundings);
      process.exitCode = await runSystemLoadTest(
        name,
        load,
        Object.fromEntries(given),
        topology,
        invocation,
      );
    });
  }
}

/** Subcommands inherit this configuration when they are created. */
function configure(program: Command, { out, err }: Surroundings): void {
  program.exitOverride().configureOutput({
    writeOut: (text) => out.line(text.replace(/\n$/, '')),
    writeErr: (text) => err.line(text.replace(/\n$/, '')),
    getOutHasColors: () => out.colour,
    getErrHasColors: () => err.colour,
    getOutHelpWidth: () => process.stdout.columns ?? 100,
    getErrHelpWidth: () => process.stderr.columns ?? 100,
    outputError: (text, write) => write(errorText(text, '')),
  });
  program.configureHelp({
    formatHelp: commandsFirst,
    styleTitle: (text) => out.bold(text),
    subcommandTerm: termOf,
  });
}

/** Lists the commands before the options in the help. */
function commandsFirst(command: Command, helper: Help): string {
  const sections = Help.prototype.formatHelp.call(helper, command, helper).trimEnd().split('\n\n');
  const options = sections.findIndex((section) => section.includes('Options:'));
  if (options >= 0) sections.push(...sections.splice(options, 1));
  return `${sections.join('\n\n')}\n`;
}

/** Formats a command with its arguments. A system's command uses the system's own description of them. */
function termOf(command: Command): string {
  const contributed = contributedUsage.get(command);
  if (contributed !== undefined) return `${command.name()} ${contributed}`.trimEnd();
  const names = command.registeredArguments.map((argument) => {
    const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
    return argument.required ? `<${name}>` : `[${name}]`;
  });
  return [command.name(), ...names].join(' ');
}

const contributedUsage = new WeakMap<Command, string>();

/** Rewrites commander's error messages as sentences. */
function errorText(text: string, command: string): string {
  const [first = '', ...rest] = text
    .trim()
    .replace(/^error: /, '')
    .split('\n');
  const guess = rest.join(' ').replace(/^\((.*)\)$/, '$1');
  const sentence = `${first.charAt(0).toUpperCase()}${first.slice(1).replace(/\.$/, '')}.`;
  return `${[sentence, guess, `See: npx holdfast ${command}--help`].filter(Boolean).join(' ')}\n`;
}

function exampleLines(title: string, examples: BuiltinCommand['examples']): string[] {
  const width = Math.max(...examples.map(([command]) => command.length));
  return [title, ...examples.map(([command, meaning]) => `  ${command.padEnd(width)}  ${meaning}`)];
}

function helpTail(out: TerminalOutput, systems: LoadedSystems): string {
  const first = systems.topology?.systems[0]?.services[0] ?? 'echo-a';
  const lines = exampleLines(out.bold('A first tour, in two terminals:'), [
    ['npx holdfast up', 'starts everything and shows what runs where, and a call to try'],
    ['npx holdfast ps', 'the same table, from the other terminal'],
    [`npx holdfast kill ${first}-1`, 'kills one instance; watch it come back'],
    [`npx holdfast pause ${first}`, 'makes it hang; try the call again; then resume it'],
    [`npx holdfast logs -f ${first}`, 'follows its log'],
  ]);
  if (systems.trouble !== undefined) {
    lines.push(
      '',
      `The systems' own commands are missing here, because the config cannot be read:`,
      systems.trouble,
    );
  }
  return `\n${lines.join('\n')}`;
}
