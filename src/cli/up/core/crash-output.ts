import { jsonOrUndefined } from '../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { sanitizeLine } from '../../terminal/safe-line.ts';

/**
 * The last output of a process, and the line that explains its exit. For an uncaught error Node prints the
 * source, a caret, the error, its stack and a version, and only one of those lines fits in a table.
 */
export class CrashOutput {
  readonly #lines: { readonly text: string; readonly error: boolean }[] = [];

  /** `error` is true if the line came from standard error. */
  add(text: string, error: boolean): void {
    if (text.trim() === '') return;
    this.#lines.push({ text, error });
    if (this.#lines.length > limits.lastLinesMax) this.#lines.shift();
  }

  /**
   * Returns the last line that names an error, else the last of standard error, else the last of all. Colours
   * and control characters are removed, because it is embedded in messages.
   */
  reason(): string | undefined {
    const plain = this.#lines.map(({ text, error }) => ({ text: sanitizeLine(text, false), error }));
    const relevant = plain.filter(({ text }) => !noise.test(text));
    const line =
      relevant.findLast(({ text }) => namesAnError.test(text)) ??
      relevant.findLast(({ error }) => error) ??
      relevant.at(-1);
    return line === undefined ? undefined : sanitizeLine(messageOf(line.text.trim()), false);
  }
}

/** Matches stack frames, carets, parts of an inspected error, and Node's version footer. */
const noise =
  /^\s*(?:at .*|[\^~]+|[{}[\]]+[,;]?|\w+: .*,|Node\.js v\S+|file:\/\/\S+:\d+|node:\S+:\d+|\(Use `node .*)$/;

export const namesAnError = new RegExp(
  [
    String.raw`^\s*(?:Uncaught )?[\w$.]*(?:Error|Exception|Failure)(?: \[\w+\])?: `,
    String.raw`\b(?:ERROR|FATAL)\b`,
    String.raw`"level":\s*(?:50|60|"(?:error|fatal)")`,
  ].join('|'),
);

/** The message of a JSON log line; any other line as it is. */
function messageOf(line: string): string {
  if (!line.startsWith('{')) return line;
  const entry = Object(jsonOrUndefined(line));
  const message: unknown = entry.msg ?? entry.message;
  return typeof message === 'string' && message !== '' ? message : line;
}
