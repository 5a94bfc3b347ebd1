import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import type { ProcessStatusRow } from '../../operations/control/index.ts';
import { isProcessRunning } from '../up/driver/processes.ts';

/** Runs real `holdfast` commands and processes in a temporary folder, with a config of fixtures. */

const bin = fileURLToPath(new URL('../bin.mjs', import.meta.url));
const topology = new URL('../../operations/topology/index.ts', import.meta.url).href;
const load = new URL('./fixture-load.ts', import.meta.url).href;
const drill = new URL('./fixture-drill.ts', import.meta.url).href;
export const fixtureServiceUrl = new URL('./fixture-service.ts', import.meta.url).href;

/** The timeout of every wait, which only a failure reaches. */
export const testWaitTimeoutMs = 20_000;
/** The timeout for a whole system to start. */
export const startTimeoutMs = 60_000;

/**
 * A config of two systems of fixtures on free ports, with a fixture for a registry and a gateway. `services`
 * is TypeScript: the body of the first system's `services`.
 */
export function fixtureConfigText(services: string, rest = ''): string {
  return [
    `import { defineConfig, defineSystem } from '${topology}';`,
    `import { fixtureLoadGenerator as load } from '${load}';`,
    `const main = new URL('${fixtureServiceUrl}');`,
    'const pair = defineSystem({',
    "  name: 'pair',",
    "  summary: 'fixtures',",
    `  services: { ${services} },`,
    "  commands: [{ name: 'show', summary: 'shows its context', usage: '<text>', run: async (context) => {",
    "    context.print(JSON.stringify({ ...context, echo: context.addressOf('echo-a') }));",
    '    return context.args.length;',
    '  } }],',
    `  load, drill: { clients: () => import('${drill}') },`,
    "  try: ['curl {echo-a}/hello'],",
    '});',
    'export default defineConfig({',
    '  systems: [pair],',
    '  registry: { port: 0, main }, gateway: { port: 0, main },',
    '  collector: false, console: false,',
    `  ${rest}`,
    '});',
    '',
  ].join('\n');
}

/** Returns a config for some of the example systems, on free ports. `instances` overrides their numbers. */
export function systemConfigText(
  names: string | readonly string[],
  rest = 'collector: false, console: false,',
  instances: Readonly<Record<string, number>> = {},
): string {
  const all = [names].flat();
  const urls = all.map((name) => new URL(`../../../systems/${name}/system.ts`, import.meta.url).href);
  // echo-a gets two instances here, because its default is one.
  const counts = { ...(all.includes('echo') && { 'echo-a': 2 }), ...instances };
  const more = Object.entries(counts).map(([name, count]) => `'${name}': { port: 0, instances: ${count} }`);
  return `
    import { defineConfig } from '${topology}';
    ${urls.map((url, index) => `import system${index} from '${url}';`).join('\n')}
    const systems = [${urls.map((_, index) => `system${index}`).join()}];
    const services = systems.flatMap((system) => Object.keys(system.services));
    export default defineConfig({
      systems,
      services: { ...Object.fromEntries(services.map((name) => [name, { port: 0 }])), ${more.join()} },
      registry: { port: 0 },
      gateway: { port: 0 },
      ${rest}
    });
  `;
}

export const twoServicesConfig = "'echo-a': { main, port: 0, instances: 2 }, 'echo-b': { main, port: 0 }";

export class TestFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'holdfast-cli-'));
  readonly #started: CliProcess[] = [];

  constructor(config?: string) {
    if (config !== undefined) this.write('holdfast.config.ts', config);
  }

  get data(): string {
    return join(this.path, '.holdfast');
  }

  write(name: string, text: string): string {
    const file = join(this.path, name);
    writeFileSync(file, text);
    return file;
  }

  start(args: readonly string[], env: Readonly<Record<string, string>> = {}): CliProcess {
    const cli = new CliProcess(args, this.path, env);
    this.#started.push(cli);
    return cli;
  }

  /** Starts `up` and waits for its table. */
  async up(args: readonly string[] = [], env: Readonly<Record<string, string>> = {}): Promise<CliProcess> {
    const cli = this.start(['up', ...args], env);
    await cli.sees(/are ready after[\s\S]*\nCtrl-C stops everything/, startTimeoutMs);
    return cli;
  }

  /** Runs a command to its end. */
  async run(
    ...args: string[]
  ): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> {
    const cli = this.start(args);
    const { code } = await cli.exit;
    return { code, out: cli.out, err: cli.err };
  }

  async rows(): Promise<ProcessStatusRow[]> {
    return JSON.parse((await this.run('ps', '--json')).out) as ProcessStatusRow[];
  }

  async row(instance: string): Promise<ProcessStatusRow> {
    const found = (await this.rows()).find((row) => row.instance === instance);
    expect(found, instance).toBeDefined();
    return found as ProcessStatusRow;
  }

  /** Returns the pids of all running processes. */
  async pids(): Promise<number[]> {
    return (await this.rows()).flatMap(({ pid }) => pid ?? []);
  }

  async close(): Promise<void> {
    for (const cli of this.#started) cli.child.kill('SIGTERM');
    await Promise.all(this.#started.map(({ exit }) => exit));
    rmSync(this.path, { recursive: true, force: true });
  }
}

export class CliProcess {
  readonly child: ChildProcess;
  readonly exit: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  out = '';
  err = '';

  constructor(args: readonly string[], cwd: string, env: Readonly<Record<string, string>>) {
    const { PATH = '', HOME = '', NODE_COMPILE_CACHE } = process.env;
    const cache = NODE_COMPILE_CACHE === undefined ? {} : { NODE_COMPILE_CACHE };
    this.child = spawn(process.execPath, [bin, ...args], {
      cwd,
      env: { PATH, HOME, HOLDFAST_STARTED_AS: 'npx holdfast', ...cache, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    });
    this.child.stdout?.on('data', (chunk) => {
      this.out += String(chunk);
    });
    this.child.stderr?.on('data', (chunk) => {
      this.err += String(chunk);
    });
    this.exit = new Promise((resolve) => {
      this.child.once('close', (code, signal) => resolve({ code, signal }));
    });
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Resolves once the command's output matches the pattern. */
  async sees(pattern: RegExp, withinMs = testWaitTimeoutMs): Promise<void> {
    const startedMs = performance.now();
    while (!pattern.test(this.out + this.err)) {
      if (performance.now() - startedMs > withinMs) {
        throw new Error(`${pattern} is not in the output:\n${this.out}${this.err}`);
      }
      await setTimeout(10);
    }
  }
}

/** Resolves once all the processes have exited. Fails if any is still running at the timeout. */
export async function untilExited(pids: readonly number[], timeoutMs: number): Promise<void> {
  expect(pids.length).toBeGreaterThan(0);
  await expect
    .poll(() => pids.filter((pid) => isProcessRunning(pid)), { timeout: timeoutMs, interval: 10 })
    .toEqual([]);
}
