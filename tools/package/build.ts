// Compiles src into dist: JavaScript with declarations, generated code and the console's built web front end.

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { removeUnreachableDeclarations } from './declarations.ts';

const root = path.resolve(import.meta.dirname, '../..');
const [src, dist] = [path.join(root, 'src'), path.join(root, 'dist')];

fs.rmSync(dist, { recursive: true, force: true });
const tsc = path.join(root, 'node_modules/typescript/bin/tsc');
execFileSync(process.execPath, [tsc, '--checkers', '1', '-p', import.meta.dirname], { stdio: 'inherit' });

for (const folder of fs.globSync(['**/gen', 'servers/*/page/dist'], {
  cwd: src,
  exclude: ['**/testing'],
})) {
  fs.cpSync(path.join(src, folder), path.join(dist, folder), { recursive: true });
}

removeUnreachableDeclarations(root, tsc);

// tsc rewrites the extension in imports, but not in the URLs that workers and processes are started from.
const moduleUrl = /(?<=new URL\(')([^']+)\.ts(?=', import\.meta\.url\))/g;
for (const name of fs.globSync('**/*.js', { cwd: dist })) {
  const file = path.join(dist, name);
  const isCompiled = (stem: string): boolean => fs.existsSync(path.join(file, '..', `${stem}.js`));
  const text = fs.readFileSync(file, 'utf8');
  const rewritten = text.replace(moduleUrl, (url, stem) => (isCompiled(stem) ? `${stem}.js` : url));
  if (rewritten !== text) fs.writeFileSync(file, rewritten);
}
