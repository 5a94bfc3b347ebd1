// Checks the types of a web page: node tools/pages/check-types.ts <folder>.
// A page and the code in its bundle may use only ES2024. It also imports types from services, which may use
// what Node has. Errors in those files are left out here, because the check of the whole source covers them.

import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import path from 'node:path';
import { rolldown } from 'rolldown';

const root = path.resolve(import.meta.dirname, '..', '..');
const folder = path.resolve(root, process.argv[2] ?? '');

async function bundledFiles(): Promise<Set<string>> {
  const isOwnCode = (id: string): boolean => /^holdfast(\/|$)|^[./].*\.tsx?$/.test(id);
  await using bundle = await rolldown({
    input: globSync('**/main.tsx', { cwd: folder }).map((name) => path.join(folder, name)),
    platform: 'browser',
    external: (id) => !isOwnCode(id),
    logLevel: 'silent',
  });

  const { output } = await bundle.generate();
  return new Set(output.flatMap((each) => (each.type === 'chunk' ? each.moduleIds : [])));
}

const tsc = ['node_modules/typescript/bin/tsc', '--singleThreaded', '--pretty', 'false', '-p', folder];
const { status, stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: root, encoding: 'utf8' });
const bundled = await bundledFiles();

// The further lines of a diagnostic are indented.
const diagnostics = (stdout + stderr).split(/\n(?=\S)/).filter((text) => text.trim() !== '');
const errors = diagnostics.filter((text) => {
  const [, name] = /^(\S+\.tsx?)\(\d+,\d+\)/.exec(text) ?? [];
  const file = name && path.resolve(root, name);
  return !file || file.startsWith(folder + path.sep) || bundled.has(file);
});

for (const error of errors) console.log(error);
const hasCrashed = status !== 0 && diagnostics.length === 0;
process.exitCode = errors.length > 0 || hasCrashed ? 1 : 0;
