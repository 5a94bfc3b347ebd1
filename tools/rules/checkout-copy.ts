import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { BreakingEdit } from './edits.ts';

const root = path.resolve(import.meta.dirname, '../..');
const copied = ['src', 'systems', 'simulations', 'tools', 'package.json', 'vitest.config.ts'];

export interface TestFileOutcome {
  readonly hasPassed: boolean;
  /** The titles of the failed tests. A file that cannot be loaded has none. */
  readonly failedTests: readonly string[];
}

/** The parts of vitest's JSON report that are read. */
interface Report {
  readonly success: boolean;
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[];
  }[];
}

/** A copy of the sources that may be edited. It shares the installed packages with this checkout. */
export class CheckoutCopy {
  readonly #folder = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-rules-'));

  constructor() {
    for (const name of copied) fs.cpSync(path.join(root, name), this.#pathOf(name), { recursive: true });
    fs.symlinkSync(path.join(root, 'node_modules'), this.#pathOf('node_modules'), 'junction');
  }

  /** Makes an edit, which is undone on disposal. Throws unless its text occurs exactly once. */
  apply({ file, from, to }: BreakingEdit): Disposable {
    const original = fs.readFileSync(this.#pathOf(file), 'utf8');
    const parts = original.split(from);
    if (parts.length !== 2) {
      throw new Error(`${file} has "${from}" ${parts.length - 1} times, not once. Update the edit.`);
    }

    fs.writeFileSync(this.#pathOf(file), parts.join(to));
    return { [Symbol.dispose]: () => fs.writeFileSync(this.#pathOf(file), original) };
  }

  /** Runs one test file up to its first failure. */
  async test(file: string): Promise<TestFileOutcome> {
    const reportFile = this.#pathOf('report.json');
    fs.rmSync(reportFile, { force: true });

    const args = ['run', file, '--bail=1', '--reporter=json', `--outputFile=${reportFile}`];
    const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], {
      cwd: this.#folder,
      // The shared build has the unedited sources.
      env: { ...process.env, HOLDFAST_BUILD: 'off' },
      stdio: 'ignore',
    });
    await once(vitest, 'exit');

    const report: Report = JSON.parse(fs.readFileSync(reportFile, 'utf8'));
    const tests = report.testResults.flatMap(({ assertionResults }) => assertionResults);
    const failedTests = tests.filter(({ status }) => status === 'failed').map(({ fullName }) => fullName);
    return { hasPassed: report.success, failedTests };
  }

  remove(): void {
    fs.rmSync(this.#folder, { recursive: true, force: true });
  }

  #pathOf(file: string): string {
    return path.join(this.#folder, file);
  }
}
