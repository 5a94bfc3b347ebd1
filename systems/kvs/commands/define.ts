import { parseArgs } from 'node:util';
import { HoldfastError } from 'holdfast/std';
import type { CommandContext, SystemCommand } from 'holdfast/topology';

/** The parsed arguments of a command. */
export interface CommandArguments {
  readonly words: readonly string[];
  /** The replica to use, by number (from 1) or address. If undefined, any replica will do. */
  readonly replica?: string;
  /** Whether to ignore the causal token that previous commands saved. */
  readonly fresh?: boolean;
  readonly copies?: string;
}

const optionTypes = { replica: 'string', fresh: 'boolean', copies: 'string' } as const;

interface Definition extends Pick<SystemCommand, 'name' | 'summary'> {
  readonly usage: string;
  readonly options: readonly (keyof typeof optionTypes)[];
  /** The allowed numbers of positional arguments. */
  readonly wordCounts: readonly number[];
  /** Resolves to the exit code. */
  run(context: CommandContext, given: CommandArguments): Promise<number>;
}

/** Defines a command that gets its arguments parsed. Usage errors exit with 2, as in every command. */
export function defineCommand(definition: Definition): SystemCommand {
  const { name, summary, usage } = definition;
  const run = async (context: CommandContext): Promise<number> => {
    try {
      return await definition.run(context, readArguments(context.args, definition));
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.code !== 'invalid_argument') throw error;
      context.complain(error.message);
      return 2;
    }
  };
  return { name, summary, usage, run };
}

/** Throws `invalid_argument`, with the command's usage, for invalid arguments. */
function readArguments(args: readonly string[], definition: Definition): CommandArguments {
  const { name, usage, wordCounts } = definition;
  const options = Object.fromEntries(definition.options.map((each) => [each, { type: optionTypes[each] }]));
  let mistake = '';
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    if (wordCounts.includes(positionals.length)) return { ...values, words: positionals };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    // Keeps the first sentence of Node's message, such as `Unknown option '--copys'. To specify ...`.
    mistake = `${error.message.split(/\. |\n/, 1)[0]}. `;
  }
  const hint = usage.includes('<value>') ? ' (a value that begins with a dash: put <key> -- <value>)' : '';
  throw new HoldfastError('invalid_argument', `${mistake}Usage: npx holdfast kvs ${name} ${usage}${hint}`);
}
