import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { importedFiles } from './sources.ts';

it('finds modules however they are loaded later, and none that a string or comment names', async () => {
  const lazy = [
    'chained.ts',
    'listed.ts',
    'addressed.ts',
    'texts/de.ts',
    'required.cjs',
    'thread.ts',
    'child.ts',
  ];
  const folder = createFolderWith({
    ...Object.fromEntries([...lazy, 'unused.ts', 'cache.db'].map((name) => [name, ''])),
    'package.json': '{"type":"module"}',
    'legacy.cjs': "module.exports = () => require('./required.cjs');",
    'app.ts': `import './legacy.cjs';
      import('./chained.ts').then(() => "await import('./unused.ts')"); // await import('./unused.ts')
      Promise.all([import(
        /* a hint */ './listed.js'), import(new URL('./addressed.ts', import.meta.url).href)]);
      new Worker(new URL('./thread.ts', import.meta.url), { env: new URL('./unused.ts', import.meta.url) });
      fork(new URL('./child.ts', import.meta.url));
      new DatabaseSync(new URL('./cache.db', import.meta.url));
      export const texts = (language: string) => import(\`./texts/\${language}.js\`);`,
  });

  const { files, error } = await importedFiles([join(folder, 'app.ts')]);
  const namesOf = (paths) => paths.map((path) => basename(path)).sort();
  expect([error, namesOf(files)]).toEqual([undefined, namesOf(['app.ts', 'legacy.cjs', ...lazy])]);
});
