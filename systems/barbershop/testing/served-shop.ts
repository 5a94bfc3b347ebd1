import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, ServiceProcess } from 'holdfast/service/testing';

/** On SQLite, the platform warns of a statement that would give another result on PostgreSQL. */
const isPortabilityWarning = (line: string): boolean => /WARN.*(SQLite|PostgreSQL).*statement/.test(line);

/**
 * `holdfast serve barbershop` of this repository, with a data folder of its own. Its disposal fails the test
 * if it has logged a portability warning.
 */
export class ServedShop {
  readonly folder: string;
  readonly #started: ServiceProcess[] = [];

  constructor(parentFolder = tmpdir()) {
    this.folder = mkdtempSync(join(parentFolder, 'holdfast-shop-'));
  }

  /** Starts a command on this data folder. */
  async spawn(args: string[], env: Readonly<Record<string, string>> = {}): Promise<ServiceProcess> {
    const port = await freePort();
    const command = new ServiceProcess('src/cli/bin.mjs', {
      port,
      args: ['--data', this.folder, ...args],
      env: { HOST: '127.0.0.1', PORT: `${port}`, ...env },
    });
    this.#started.push(command);
    return command.spawn();
  }

  async serve(env: Readonly<Record<string, string>> = {}): Promise<ServiceProcess> {
    const served = await this.spawn(['serve', 'barbershop'], env);
    await served.line(/listening/, 0, 90_000);
    return served;
  }

  async run(
    args: string[],
    env: Readonly<Record<string, string>> = {},
  ): Promise<{ code: number | null; text: string }> {
    const command = await this.spawn(args, env);
    return { code: await command.ended(), text: command.lines.join('\n') };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((each) => each.stop()));
    rmSync(this.folder, { recursive: true });
    assert.deepEqual(this.#started.flatMap(({ lines }) => lines).filter(isPortabilityWarning), []);
  }
}

export const printedLinkIn = (lines: readonly string[]): string =>
  /http\S+\/link#\S+/.exec(lines.join('\n'))?.[0] ?? '';
