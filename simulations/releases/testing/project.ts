import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { holdfastBin, TestFolder, TestProcess } from '../../../src/application/service/testing/index.ts';

/** The application in a git repository of its own, with the old release committed. */
export async function createReleaseTestProject(path = '') {
  const project = new TestFolder();
  onTestFinished(() => project.close());
  const repository = project.path;
  const folder = join(repository, path);

  cpSync(join(import.meta.dirname, '../project'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module", "dependencies": { "zod": "^4.0.0" } }');
  project.write('.gitignore', 'node_modules\n.holdfast\n');
  project.linkPackages('holdfast', 'zod');

  const git = async (...args) => {
    const { stdout, stderr } = await promisify(execFile)('git', args, { cwd: repository });
    return stdout + stderr;
  };
  await git('init');
  await git('add', '.');
  await git(
    '-c',
    'user.name=Test',
    '-c',
    'user.email=test@example.com',
    'commit',
    '--no-gpg-sign',
    '-m',
    'Old',
  );

  return {
    repository,
    folder,
    git,
    async holdfast(...args) {
      const { code, out, err } = await new TestProcess([holdfastBin, ...args], { cwd: folder }).result();
      return { code, out, output: out + err };
    },
    edit(edits) {
      for (const [file, from, to] of edits) {
        const source = readFileSync(join(folder, file), 'utf8');
        expect(source).toContain(from);
        writeFileSync(join(folder, file), source.replace(from, to));
      }
    },
  };
}
