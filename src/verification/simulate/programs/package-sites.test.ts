import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { expect, it, onTestFinished, vi } from 'vitest';
import { programSiteFinder } from './package-sites.ts';
import { temporaryProject } from './testing/project.ts';

const thirdLineOf = (source) => ({ version: 3, sources: [source], mappings: 'AAEA' });
const inSections = (map) => ({ version: 3, sections: [{ offset: { line: 0, column: 0 }, map }] });

it.each([
  ['src/orders.ts:3', thirdLineOf('../src/orders.ts')],
  ['src/orders.ts:3', thirdLineOf('webpack://shop/./src/orders.ts')],
  ['node_modules/@cms/core/save.ts:3', inSections(thirdLineOf('../node_modules/%40cms/core/save.ts'))],
  [undefined, thirdLineOf('../node_modules/knex/runner.js')],
  [undefined, thirdLineOf('../node_modules/src/session.ts')],
  ['(shop)/bundle.js:1', 'not JSON'],
])('names %s for a bundle with the source map %j', (site, map) => {
  const folder = temporaryProject({
    '(shop)/bundle.js.map': map,
    'node_modules/@cms/core/index.js': '',
    'node_modules/knex/index.js': '',
  });
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder);
  onTestFinished(() => cwd.mockRestore());
  const filename = join(folder, '(shop)/bundle.js');
  const bundle = compileFunction('return findSite()', ['findSite'], { filename });

  expect(bundle(programSiteFinder([]))).toBe(site);
});

it.each([
  ['@cms/core', true],
  ['./node_modules/@cms/core/start.js', true],
  ['./node_modules/other/start.js', false],
])('names a line of @cms/core if the main file imports %s: %s', (specifier, isNamed) => {
  const folder = temporaryProject({ 'main.js': `import '${specifier}';` });
  const filename = join(folder, 'node_modules/@cms/core/save.js');
  const save = compileFunction('return findSite()', ['findSite'], { filename });

  const site = save(programSiteFinder([join(folder, 'main.js')])) ?? '';
  expect(site.endsWith('node_modules/@cms/core/save.js:1')).toBe(isNamed);
});
