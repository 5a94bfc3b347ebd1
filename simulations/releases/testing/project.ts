import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';

const root = join(import.meta.dirname, '../../..');

/** The application in a git repository of its own, with the old release committed. */
export async function createReleaseTestProject(path = '') {
  const repository = mkdtempSync(join(tmpdir(), 'holdfast-releases-'));
  onTestFinished(() => rmSync(repository, { recursive: true, force: true }));
  const folder = join(repository, path);

  cpSync(join(import.meta.dirname, '../project'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module", "dependencies": { "zod": "^4.0.0" } }');
  writeFileSync(join(repository, '.gitignore'), 'node_modules\n.holdfast\n');
  mkdirSync(join(repository, 'node_modules'));
  symlinkSync(root, join(repository, 'node_modules/holdfast'), 'junction');
  symlinkSync(join(root, 'node_modules/zod'), join(repository, 'node_modules/zod'), 'junction');

  const git = async (...args) => (await run('git', args, repository)).output;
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
    holdfast: (...args) => run(process.execPath, [join(root, 'src/cli/bin.mjs'), ...args], folder),
    edit(edits) {
      for (const [file, from, to] of edits) {
        const source = readFileSync(join(folder, file), 'utf8');
        expect(source).toContain(from);
        writeFileSync(join(folder, file), source.replace(from, to));
      }
    },
  };
}

async function run(command, args, cwd) {
  const child = spawn(command, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  const [out, err, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]);
  return { code, out, output: out + err };
}
