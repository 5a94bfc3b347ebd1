import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

/** Deletes the declarations in dist that no export of the package leads to, and so no user can import. */
export function removeUnreachableDeclarations(root: string, tsc: string): void {
  const options = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext'];
  const listing = execFileSync(process.execPath, [tsc, ...options, ...exportedDeclarationsOf(root)], {
    encoding: 'utf8',
  });
  const reachable = new Set(listing.split(/\r?\n/).map((file) => path.resolve(file)));

  for (const name of fs.globSync('dist/**/*.d.ts', { cwd: root })) {
    const file = path.join(root, name);
    if (!reachable.has(file)) fs.rmSync(file);
  }
}

function exportedDeclarationsOf(root: string): string[] {
  const manifest = JSON.parse(fs.readFileSync(path.join(root, 'package.json'), 'utf8')) as {
    readonly exports: Record<string, string | Record<string, string>>;
  };
  return Object.values(manifest.exports)
    .flatMap((target) => (typeof target === 'string' ? [target] : Object.values(target)))
    .filter((target) => !target.endsWith('.json'))
    .map((target) => path.join(root, target.replace('./src/', './dist/').replace(/\.[jt]s$/, '.d.ts')));
}
