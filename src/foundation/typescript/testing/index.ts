import { realpathSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { runNodeSync, TestFolder } from '../../host/testing/index.ts';

const register = new URL('../../../entries/register/index.ts', import.meta.url).href;

/** A folder with these files, which is removed after the test. An object is written as JSON. */
export function createTestProject(files: Record<string, string | object>) {
  const project = new TestFolder();
  onTestFinished(() => project.close());
  const folder = realpathSync(project.path);

  const write = project.write.bind(project);
  for (const [name, content] of Object.entries({ 'package.json': { type: 'module' }, ...files })) {
    write(name, content);
  }

  /** Returns all that the program prints. */
  const run = (main = 'main.ts', loader = ['--import', register]) => {
    const node = process.env.HOLDFAST_TEST_NODE;
    const args = ['--disable-warning=ExperimentalWarning', ...loader, main];
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined };
    const { stdout, stderr } = runNodeSync(args, { node, plain: true, cwd: folder, env });
    return (stdout + stderr).trim();
  };
  return { folder, write, run };
}

export const createFolderWith = (files: Record<string, string | object>): string =>
  createTestProject(files).folder;
