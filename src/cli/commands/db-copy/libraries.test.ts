import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isRestoreHistory, libraryMigrationsOf } from './libraries.ts';

it('knows every history that a library of Holdfast creates', () => {
  const root = join(import.meta.dirname, '../../../..');
  const exclude = ['**/*.test.ts', '**/*.soak.ts', '**/testing/**', '**/node_modules/**'];
  const owners = globSync(['src/**/*.ts', 'systems/**/*.ts'], { cwd: root, exclude })
    .flatMap((file) => [...readFileSync(join(root, file), 'utf8').matchAll(/\.migrate\(\s*['`](.*?)['`]/g)])
    .map(([, owner]) => owner.replaceAll(/\$\{\w+\}/g, 'shop'));

  expect(owners).toContain('holdfast/jobs');
  expect(owners.filter((owner) => !isRestoreHistory(owner) && !libraryMigrationsOf(owner, 'shop'))).toEqual(
    [],
  );
});
