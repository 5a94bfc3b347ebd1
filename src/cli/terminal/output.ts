import type { Writable } from 'node:stream';
import { limits } from '../limits.ts';
import { fold, widthOf } from './fold.ts';
import { esc, safeLine } from './safe-line.ts';

type Terminal = Writable & { readonly isTTY?: boolean; readonly columns?: number };

export interface OutputOptions {
  readonly colour: boolean;
  /**
   * Drops lines for a slow reader instead of buffering them. The processes of `up` do not wait for a
   * terminal.
   */
  readonly lossy?: boolean;
}

/**
 * An output stream. A closed reader (EPIPE, a closed terminal) is not an error: the supervisor keeps running
 * without one.
 */
export class Output {
  readonly colour: boolean;
  readonly #stream: Terminal;
  readonly #lossy: boolean;
  #open = true;
  #skipped = 0;

  constructor(stream: Terminal, { colour, lossy = false }: OutputOptions) {
    this.#stream = stream;
    this.#lossy = lossy;
    this.colour = colour;
    stream.on('error', () => {
      this.#open = false;
    });
  }

  /** Whether the stream is a terminal, where typed input is echoed between the lines. */
  get terminal(): boolean {
    return this.#stream.isTTY === true;
  }

  /** How wide its lines may be. */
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

  /** Lines that are copied or that programs read: safe too, but never broken. */
  exact(text: string): void {
    const safe = text.split('\n').map((each) => safeLine(each, this.colour));
    this.write(`${safe.join('\n')}\n`);
  }

  /** Prints one sanitized, wrapped line, with the prefix before each part. */
  beside(prefix: string, text: string): string {
    const safe = safeLine(text, this.colour);
    const room = Math.max(this.columns - widthOf(prefix), limits.lastColumnMin);
    const lines = this.terminal ? fold(safe, room) : [safe];
    return lines.map((line) => `${prefix}${line}\n`).join('');
  }

  /** Writes text unchanged. Output of another program must pass through `safeLine` first. */
  write(text: string): void {
    if (!this.#open) return;
    if (this.#lossy && this.#stream.writableLength > limits.outputQueueBytesMax) {
      this.#skipped++;
      return;
    }
    if (this.#skipped > 0) {
      const note = 'not shown: they came faster than they were read. See: npx holdfast logs';
      this.#stream.write(`... ${this.#skipped} lines are ${note}\n`);
      this.#skipped = 0;
    }
    this.#stream.write(text);
  }

  /** Resolves when all output is flushed, the reader is gone, or the timeout expires. */
  flushed(waitMs?: number): Promise<void> {
    return new Promise((resolve) => {
      if (!this.#open) resolve();
      // An error calls this back too: `write` never leaves its callback out.
      else this.#stream.write('', () => resolve());
      if (waitMs !== undefined) setTimeout(resolve, waitMs).unref();
    });
  }

  dim(text: string): string {
    return this.paint('2', text);
  }

  bold(text: string): string {
    return this.paint('1', text);
  }

  /** `code` is that of an SGR sequence: 31 is red. Without colours the text alone. */
  paint(code: string, text: string): string {
    return this.colour ? `${esc}[${code}m${text}${esc}[0m` : text;
  }
}

/** Standard output and standard error, with colours where a person looks (https://no-color.org). */
export function standardOutputs(
  env: NodeJS.ProcessEnv,
  options: { readonly lossy: boolean },
): { readonly out: Output; readonly err: Output } {
  const colours = (stream: Terminal): boolean => {
    if (env.NO_COLOR !== undefined && env.NO_COLOR !== '') return false;
    if (env.FORCE_COLOR !== undefined) return env.FORCE_COLOR !== '0';
    return stream.isTTY === true && env.TERM !== 'dumb';
  };
  return {
    out: new Output(process.stdout, { ...options, colour: colours(process.stdout) }),
    err: new Output(process.stderr, { ...options, colour: colours(process.stderr) }),
  };
}
