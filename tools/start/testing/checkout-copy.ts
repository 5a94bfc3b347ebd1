import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { nodeOutput, TestProcess } from '../../../src/application/service/testing/index.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const copied = ['src', 'systems', 'tools/build', 'tools/start', 'package.json', 'package-lock.json'];

/** A copy of this checkout, whose sources a test may edit. It shares the installed packages. */
export class CheckoutCopy {
  readonly folder = fs.realpathSync(fs.mkdtempSync(path.join(tmpdir(), 'holdfast-checkout-')));
  readonly #running: TestProcess[] = [];

  constructor() {
    this.copySources();
    fs.symlinkSync(path.join(root, 'node_modules'), this.path('node_modules'));
  }

  copySources(): void {
    const filter = (file: string): boolean => !/\.(test|soak)\.ts$|\/(testdata|node_modules)$/.test(file);
    for (const name of copied)
      fs.cpSync(path.join(root, name), this.path(name), { recursive: true, filter });
  }

  removeSources(): void {
    for (const name of copied) fs.rmSync(this.path(name), { recursive: true, force: true });
  }

  path(name: string): string {
    return path.join(this.folder, name);
  }

  write(name: string, text: string): void {
    fs.mkdirSync(path.dirname(this.path(name)), { recursive: true });
    fs.writeFileSync(this.path(name), text);
  }

  edit(name: string, from: string, to: string): void {
    const text = fs.readFileSync(this.path(name), 'utf8');
    if (!text.includes(from)) throw new Error(`${name} does not contain ${from}`);
    this.write(name, text.replace(from, to));
  }

  /** Starts Node in the copy. Only what `args` names is preloaded, so no code of this checkout runs. */
  node(args: readonly string[], env: NodeJS.ProcessEnv = {}): TestProcess {
    const process = new TestProcess(args, { ...this.#options(env), ipc: true });
    this.#running.push(process);
    return process;
  }

  /** Runs the copy's `holdfast` command, which must succeed. */
  holdfast(...words: string[]): Promise<string> {
    return nodeOutput(['src/cli/bin.mjs', ...words], this.#options());
  }

  async build(): Promise<void> {
    await nodeOutput(['tools/build/main.ts'], this.#options());
  }

  async stopProcesses(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((process) => process.stop()));
  }

  async close(): Promise<void> {
    await this.stopProcesses();
    fs.rmSync(this.folder, { recursive: true, force: true });
  }

  #options(env: NodeJS.ProcessEnv = {}) {
    const own = { HOLDFAST_BUILD: undefined, NODE_COMPILE_CACHE: this.path('.cache/compiled') };
    return { cwd: this.folder, plain: true, env: { ...own, ...env } };
  }
}
