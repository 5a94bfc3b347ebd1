import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { holdfastBin } from './node.ts';
import { type ProcessResult, TestProcess } from './test-process.ts';

const repositoryRoot = join(import.meta.dirname, '../../../..');
/** On a busy machine, `up` itself waits for more than a minute before it prints its table. */
const upTimeoutMs = 170_000;

type Variables = Readonly<Record<string, string>>;

/** The fields of a row of `holdfast ps --json` that locate a process. */
interface ProcessRow {
  readonly instance: string;
  readonly service: string;
  readonly pid: number | null;
  readonly port: number;
  readonly [field: string]: unknown;
}

/** @internal A project in a temporary folder, in which a test runs real `holdfast` commands. */
export class TestFolder {
  readonly path: string = mkdtempSync(join(tmpdir(), 'holdfast-cli-'));
  readonly #env: Variables;
  readonly #started: TestProcess[] = [];

  /** `config` is the text of holdfast.config.ts. Every command gets the variables of `env`. */
  constructor(config?: string, env: Variables = {}) {
    this.#env = { HOLDFAST_STARTED_AS: 'npx holdfast', ...env };
    if (config !== undefined) this.write('holdfast.config.ts', config);
  }

  get data(): string {
    return join(this.path, '.holdfast');
  }

  /** Writes a file with its folders, and returns its path. Anything but text and bytes is written as JSON. */
  write(name: string, content: string | object): string {
    const file = join(this.path, name);
    const isRaw = typeof content === 'string' || content instanceof Uint8Array;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, isRaw ? content : JSON.stringify(content));
    return file;
  }

  /** Lets the project import `holdfast`, or other packages of this checkout. */
  linkPackages(...names: string[]): void {
    for (const name of names) {
      const target = name === 'holdfast' ? repositoryRoot : join(repositoryRoot, 'node_modules', name);
      const link = join(this.path, 'node_modules', name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(target, link, 'junction');
    }
  }

  /** Starts a command. With `detached`, the test can signal its process group as a terminal does. */
  start(args: readonly string[], env: Variables = {}, { detached = false } = {}): TestProcess {
    const options = { cwd: this.path, env: { ...this.#env, ...env }, detached };
    const command = new TestProcess([holdfastBin, ...args], options);
    this.#started.push(command);
    return command;
  }

  /** Starts `up` and waits for its table. */
  async up(args: readonly string[] = [], env: Variables = {}): Promise<TestProcess> {
    const up = this.start(['up', ...args], env);
    await up.sees(/are ready after[\s\S]*\nCtrl-C stops everything/, upTimeoutMs);
    return up;
  }

  /** Runs a command to its end. */
  run(...args: string[]): Promise<ProcessResult> {
    return this.start(args).result();
  }

  /** Runs a command that has to succeed, and resolves to its standard output. */
  async output(...args: string[]): Promise<string> {
    const { code, out, err } = await this.run(...args);
    if (code !== 0) throw new Error(`holdfast ${args.join(' ')} ended with ${code}:\n${out}${err}`);
    return out;
  }

  async rows(): Promise<ProcessRow[]> {
    return JSON.parse((await this.run('ps', '--json')).out) as ProcessRow[];
  }

  async row(instance: string): Promise<ProcessRow> {
    const found = (await this.rows()).find((row) => row.instance === instance);
    if (found === undefined) throw new Error(`holdfast ps does not list ${instance}.`);
    return found;
  }

  /** Returns the pids of all running processes. */
  async pids(): Promise<number[]> {
    return (await this.rows()).flatMap(({ pid }) => pid ?? []);
  }

  /** Stops every command that still runs, and removes the folder. */
  async close(): Promise<void> {
    for (const { child } of this.#started) child.kill('SIGTERM');
    await Promise.all(this.#started.map(({ exit }) => exit));
    rmSync(this.path, { recursive: true, force: true });
  }
}
