import type { Writable } from 'node:stream';
import { styleText } from 'node:util';
import { installedCommand, withCommandOptions, withHoldfastCommand } from '../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { ownCommand } from '../own-command.ts';
import { visibleWidthOf, wrapLine } from './fold.ts';
import { sanitizeLine } from './safe-line.ts';

export type TextStyle = Parameters<typeof styleText>[0];

type Terminal = Writable & { readonly isTTY?: boolean; readonly columns?: number };

export interface TerminalOutputOptions {
  readonly colour: boolean;
  /**
   * Drops lines for a slow reader instead of buffering them. The processes of `up` do not wait for a
   * terminal.
   */
  readonly lossy?: boolean;
  /** Replaces `npx holdfast` in messages, so that a printed command works as this one was started. */
  readonly command?: string;
}

/**
 * An output stream. A closed reader (EPIPE, a closed terminal) is not an error: the supervisor keeps running
 * without one.
 */
export class TerminalOutput {
  readonly colour: boolean;
  readonly #stream: Terminal;
  readonly #lossy: boolean;
  readonly #command: string;
  /** The `--config` and `--data` of the running command, which each printed command gets too. */
  commandOptions = '';
  #open = true;
  #skipped = 0;

  constructor(
    stream: Terminal,
    { colour, lossy = false, command = installedCommand }: TerminalOutputOptions,
  ) {
    this.#stream = stream;
    this.#lossy = lossy;
    this.#command = command;
    this.colour = colour;
    stream.on('error', () => {
      this.#open = false;
    });
  }

  /** Whether the stream is a terminal, where typed input is echoed between the lines. */
  get terminal(): boolean {
    return this.#stream.isTTY === true;
  }

  /** The maximum width of a line. */
  get columns(): number {
    return this.#stream.columns || 80;
  }

  get open(): boolean {
    return this.#open;
  }

  /**
   * Prints one or more lines, which may quote other programs. Control sequences are removed, and lines are
   * wrapped to the terminal's width.
   */
  line(text = ''): void {
    this.write(
      text
        .split('\n')
        .map((each) => this.beside('', each))
        .join(''),
    );
  }

  lines(lines: readonly string[]): void {
    for (const line of lines) this.line(line);
  }

  json(value: unknown): void {
    this.verbatim(JSON.stringify(value, undefined, 2));
  }

  /** Prints sanitized lines without wrapping, for text that users copy or programs read. */
  exact(text: string): void {
    this.verbatim(this.#withCommand(text));
  }

  /** Like `exact`, for data and for commands that are meant for another folder. */
  verbatim(text: string): void {
    const safe = text.split('\n').map((each) => sanitizeLine(each, this.colour));
    this.write(`${safe.join('\n')}\n`);
  }

  /** Prints one sanitized, wrapped line, with the prefix before each part. */
  beside(prefix: string, text: string): string {
    const safe = sanitizeLine(this.#withCommand(text), this.colour);
    const room = Math.max(this.columns - visibleWidthOf(prefix), limits.lastColumnMin);
    const lines = this.terminal ? wrapLine(safe, room) : [safe];
    return lines.map((line) => `${prefix}${line}\n`).join('');
  }

  /** Writes text unchanged. Output of another program must pass through `sanitizeLine` first. */
  write(text: string): void {
    if (!this.#open) return;
    if (this.#lossy && this.#stream.writableLength > limits.outputQueueBytesMax) {
      this.#skipped++;
      return;
    }
    if (this.#skipped > 0) {
      const note = `not shown: they came faster than they were read. See: npx holdfast logs`;
      this.#stream.write(`... ${this.#skipped} lines are ${this.#withCommand(note)}\n`);
      this.#skipped = 0;
    }
    this.#stream.write(text);
  }

  /** Resolves when all output is flushed, the reader is gone, or the timeout expires. */
  flushed(waitMs?: number): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#open) resolve();
      // `write` calls the callback on an error too.
      else this.#stream.write('', () => resolve());
      if (waitMs !== undefined) setTimeout(resolve, waitMs).unref();
    });
  }

  #withCommand(text: string): string {
    return withHoldfastCommand(withCommandOptions(text, this.commandOptions), this.#command);
  }

  dim(text: string): string {
    return this.paint('dim', text);
  }

  bold(text: string): string {
    return this.paint('bold', text);
  }

  /** Styles the text, if colours are enabled. */
  paint(style: TextStyle, text: string): string {
    return this.colour ? styleText(style, text, { validateStream: false }) : text;
  }
}

/** Returns standard output and standard error, with colours on a terminal (https://no-color.org). */
export function standardOutputs(
  env: NodeJS.ProcessEnv,
  options: { readonly lossy: boolean },
): { readonly out: TerminalOutput; readonly err: TerminalOutput } {
  const colours = (stream: Terminal): boolean => {
    if (env.NO_COLOR !== undefined && env.NO_COLOR !== '') return false;
    if (env.FORCE_COLOR !== undefined) return env.FORCE_COLOR !== '0';
    return stream.isTTY === true && env.TERM !== 'dumb';
  };
  const command = ownCommand(env);
  return {
    out: new TerminalOutput(process.stdout, { ...options, command, colour: colours(process.stdout) }),
    err: new TerminalOutput(process.stderr, { ...options, command, colour: colours(process.stderr) }),
  };
}
