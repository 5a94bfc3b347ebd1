import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { nodeCommandsOf } from './node-command.ts';
import type { ProgramNotices } from './notices.ts';
import { packageNameOf } from './package-sites.ts';

/** Symbols with which an addon reaches data in a way that the simulation cannot intercept. */
const socketSymbols = /\0_?(connect|uv_tcp_connect)\0/;
const databaseSymbols = /\0_?(PQconnect\w+|sqlite3_open\w*|duckdb_open\w*|rd_kafka_new)\0/;
const prismaEngine = /query.engine/;
const useDriver = 'use a driver that is written in JavaScript, such as pg';
const commandLengthMax = 200;

/** Decides about the addons and child processes of programs, which the simulation cannot look into. */
export class NativeCodePolicy {
  readonly #notices: ProgramNotices;
  readonly #confine: () => string | undefined;
  readonly #admitted = new Set<string>();
  readonly #replaced = new Set<string>();
  #lastIncompatible: string | undefined;

  /** `confine` has the kernel protect real files and servers, or returns why it cannot. */
  constructor(notices: ProgramNotices, confine: () => string | undefined) {
    this.#notices = notices;
    this.#confine = confine;
  }

  /** Prepares for an addon to be loaded. If it must not be, returns what to do instead. */
  admitAddon(file: string, allowAddons: readonly string[]): string | undefined {
    if (this.#admitted.has(file)) return undefined;

    const name = packageNameOf(file) ?? basename(file);
    const binary = readFileSync(file, 'latin1');
    const opensDatabases = databaseSymbols.test(binary);
    const reachesData = opensDatabases || socketSymbols.test(binary);
    if (reachesData && prismaEngine.test(basename(file)))
      return 'use Prisma 7, or `engineType = "client"` with @prisma/adapter-pg';

    const obstacle = this.#confine();
    if (obstacle !== undefined) {
      const consent = `give the program \`allowAddons: ['${name}']\` in a scenario`;
      const risk = `is not confined (${obstacle}), so it can reach real files and servers`;
      if (reachesData && !allowAddons.includes(name))
        return `${useDriver}, or ${consent}. The addon ${risk}`;
      this.#notices.warnings.add(`The addon ${name} ${risk}.`);
    }

    if (opensDatabases) {
      this.#notices.leaveOut({
        subject: name,
        cause: `The addon ${name} can open databases itself, and those are not simulated.`,
        remedy: `If the program keeps data there, ${useDriver}.`,
      });
    }
    this.#admitted.add(file);
    return undefined;
  }

  /** An addon for another Node first fails to load, since many packages then fall back to JavaScript. */
  replacesAddon(file: string): boolean {
    if (!this.#replaced.has(file)) this.#lastIncompatible = file;
    return this.#replaced.has(file);
  }

  /** After a failed start, gives a placeholder to the addon that last failed to load, if there is one. */
  replaceIncompatibleAddon(): boolean {
    const file = this.#lastIncompatible;
    if (file === undefined || this.#replaced.has(file)) return false;

    const name = packageNameOf(file) ?? basename(file);
    this.#replaced.add(file);
    this.#notices.warnings.add(
      `The addon ${name} was built for another version of Node, and was left out.`,
    );
    return true;
  }

  /**
   * While they load, packages ask tools such as `git` and `tput` about the machine, and manage without them.
   * A later command is part of a request's work, whose failure would be mistaken for a bug.
   */
  lacksCommand(words: readonly string[], isStarting: boolean): boolean {
    if (!isStarting) return false;

    const shown = words.join(' ').slice(0, commandLengthMax);
    this.#notices.warnings.add(`The start ran \`${shown}\`, which failed as if it were not installed.`);
    return true;
  }

  /** Whether a child is Node, and so is left out. `words` is a shell command, or a file and arguments. */
  leavesOutChild(words: readonly string[], folder: string): boolean {
    const [first = ''] = words;
    const isShell = words[1] === '-c';
    const command = words.slice(isShell ? 2 : 0).join(' ');
    const [program = ''] = command.replaceAll(/["']/g, '').split(' ');
    const isNode =
      [first, program].includes(process.execPath) ||
      [command, basename(program)].some((each) => nodeCommandsOf(each, folder) !== undefined);
    if (!isNode) return false;

    const shown = command
      .replace(process.execPath, 'node')
      .replaceAll(`${folder}/`, '')
      .slice(0, commandLengthMax);
    this.#notices.leaveOut({
      subject: shown.split(/(?<=\.[cm]?[jt]s) /, 1).join(),
      cause: `The child process \`${shown}\` was not started, so its work is not simulated.`,
      remedy: "If it uses the database, add it to the scenario's programs, with `database`.",
    });
    return true;
  }
}
