import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

const register = new URL('../../../entries/register/index.ts', import.meta.url).href;

/** A folder with these files, which is removed after the test. An object is written as JSON. */
export function createTestProject(files: Record<string, string | object>) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-typescript-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));

  const write = (name: string, content: string | object) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  };
  for (const [name, content] of Object.entries({ 'package.json': { type: 'module' }, ...files })) {
    write(name, content);
  }

  /** Returns all that the program prints. */
  const run = (main = 'main.ts', loader = ['--import', register]) => {
    const node = process.env.HOLDFAST_TEST_NODE ?? process.execPath;
    const args = ['--disable-warning=ExperimentalWarning', ...loader, main];
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined };
    const { stdout, stderr } = spawnSync(node, args, { cwd: folder, encoding: 'utf8', env });
    return (stdout + stderr).trim();
  };
  return { folder, write, run };
}

export const createFolderWith = (files: Record<string, string | object>): string =>
  createTestProject(files).folder;
