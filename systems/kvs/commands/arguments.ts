import { parseArgs } from 'node:util';
import { HoldfastError } from 'holdfast/std';

/** The parsed arguments of a command. */
export interface Arguments {
  readonly words: readonly string[];
  /** The replica to use, by number (from 1) or address. If undefined, any replica will do. */
  readonly replica: string | undefined;
  /** Whether to ignore the token of the previous commands. */
  readonly fresh: boolean;
  readonly copies: string | undefined;
}

const options = {
  replica: { type: 'string' },
  fresh: { type: 'boolean' },
  copies: { type: 'string' },
} as const;

type OptionName = keyof typeof options;

/** Throws `invalid_argument`, with the command's usage, for invalid arguments. */
export function readArguments(
  args: readonly string[],
  usage: string,
  allowed: readonly OptionName[],
  words: { readonly min: number; readonly max: number },
): Arguments {
  let mistake = '';
  const known = Object.fromEntries(allowed.map((name) => [name, options[name]]));
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      options: known,
      allowPositionals: true,
      strict: true,
    });
    if (positionals.length >= words.min && positionals.length <= words.max) {
      const { replica, fresh, copies } = values as Partial<Record<OptionName, string | boolean>>;
      return {
        words: positionals,
        replica: replica as string | undefined,
        fresh: fresh === true,
        copies: copies as string | undefined,
      };
    }
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    mistake = mistakeIn(error);
  }
  const hint = usage.includes('<value>') ? ' (a value that begins with a dash: put <key> -- <value>)' : '';
  throw new HoldfastError('invalid_argument', `${mistake}Usage: npx holdfast kvs ${usage}${hint}`);
}

/**
 * Shortens Node's messages, such as `Unknown option '--copys'. To specify ...` and `Option '--copies <value>'
 * argument missing`.
 */
function mistakeIn({ message }: TypeError): string {
  const [sentence = ''] = message.split(/\. |\n/, 1);
  return `${sentence}. `;
}
