import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryFolder } from './subject.ts';

/** The `holdfast` command of the measured checkout. */
export const holdfastBin: string = path.resolve('src/cli/bin.mjs');

/** Writes a project that depends on the measured checkout, and returns its folder. */
export function writeProject(
  files: Readonly<Record<string, string>>,
  cleanup: AsyncDisposableStack,
): string {
  const folder = temporaryFolder(cleanup);
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
    writeFileSync(path.join(folder, name), text);
  }

  mkdirSync(path.join(folder, 'node_modules'));
  symlinkSync(process.cwd(), path.join(folder, 'node_modules/holdfast'));
  symlinkSync(path.resolve('node_modules/zod'), path.join(folder, 'node_modules/zod'));
  return folder;
}
