import { join } from 'node:path';
import { describeError } from '../../../foundation/std/index.ts';
import type { TerminalOutput, TextStyle } from '../../terminal/output.ts';
import { LogFile } from './log-file.ts';
import { type LoggedServiceInstance, SupervisorLogExporter, supervisorLogName } from './own-logs.ts';

/** Colours of the instances' names, in the order they are given out. Red is left to errors. */
const paints: readonly TextStyle[] = [
  'cyan',
  'yellow',
  'magenta',
  'green',
  'blue',
  'cyanBright',
  'yellowBright',
  'magentaBright',
  'greenBright',
  'blueBright',
];

/** Writes the output of all processes to the terminal, prefixed by name, and to one file per process. */
export class CombinedProcessLog {
  readonly ownLogs = new SupervisorLogExporter();
  readonly #output: TerminalOutput;
  readonly #files = new Map<string, LogFile>();
  readonly #prefixes: ReadonlyMap<string, string>;
  readonly #folder: string;

  constructor(output: TerminalOutput, folder: string, names: readonly string[]) {
    this.#output = output;
    this.#folder = folder;
    this.#prefixes = logPrefixesOf(output, [supervisorLogName, ...names]);
  }

  /** Writes `lines` to the process's log file, and the subset `shown` to the terminal. */
  lines(name: string, lines: readonly string[], shown = lines): void {
    this.#file(name).append(Date.now(), lines);
    const prefix = this.#prefixes.get(name) ?? `${name} | `;
    this.#output.write(shown.map((line) => this.#output.beside(prefix, line)).join(''));
  }

  /** Logs a line of `up` itself. `about` is the instance that the line concerns. */
  own(text: string, about?: LoggedServiceInstance, level: 'info' | 'warn' = 'info', shown = [text]): void {
    this.lines(supervisorLogName, [text], shown);
    this.ownLogs.send(level, text, about);
  }

  async close(): Promise<void> {
    await this.ownLogs.close();
    for (const file of this.#files.values()) file.close();
  }

  #file(name: string): LogFile {
    let file = this.#files.get(name);
    if (file === undefined) {
      file = new LogFile(join(this.#folder, `${name}.log`), (error) => {
        const why = describeError(error);
        this.#output.line(
          `The log of ${name} cannot be written (${why}): until it can, its lines are only here.`,
        );
      });
      this.#files.set(name, file);
    }
    return file;
  }
}

/**
 * Returns each process's log prefix, such as `echo-a-1 | `, as wide as the longest name and in its own
 * colour.
 */
export function logPrefixesOf(output: TerminalOutput, names: readonly string[]): Map<string, string> {
  const width = Math.max(...names.map((name) => name.length));
  let next = 0;
  return new Map(
    names.map((name) => {
      const paint = name === supervisorLogName ? 'bold' : paints[next++ % paints.length];
      return [name, `${output.paint(paint ?? 'reset', name.padEnd(width))} ${output.dim('|')} `];
    }),
  );
}
