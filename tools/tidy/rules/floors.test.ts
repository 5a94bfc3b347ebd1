import { expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { floorsRule } from './floors.ts';

const shop = 'systems/barbershop';
const simulate = 'src/verification/simulate';

it.each([
  [`${shop}/booking/routes/a.ts`, '../core/b.ts'],
  [`${shop}/booking/core/a.ts`, './b.ts'],
  [`${shop}/booking/core/a.ts`, '../../contracts/b.ts'],
  [`${shop}/booking/core/a.test.ts`, '../service.ts'],
  [`${shop}/page/visits/a.ts`, '../booking/b.ts'],
  [`${shop}/page/a.ts`, '../contracts/b.ts'],
  [`${shop}/system.ts`, './analytics/commands.ts'],
  [`${simulate}/report/a.ts`, '../search/b.ts'],
  [`${simulate}/primitives/a.ts`, '../../virtual-node/index.ts'],
  ['systems/echo/a/a.ts', '../b/b.ts'],
])('lets %s import %s', (file, target) => {
  expect(lintFindingsForFiles(floorsRule, { [file]: `import '${target}';` })).toEqual([]);
});

it.each([
  [`${shop}/booking/store/a.ts`, '../actions/b.ts', 'actions is not below store'],
  [`${shop}/booking/routes/a.ts`, '../loose.ts', `Give ${shop}/booking/loose.ts a floor`],
  [`${shop}/booking/routes/a.ts`, '../../chat/b.ts', 'chat is not below booking'],
  [`${shop}/contracts/a.ts`, '../booking/limits.ts', 'booking is not below contracts'],
  [`${simulate}/search/a.ts`, '../report/b.ts', 'report is not below search'],
])('reports that %s imports a type from %s', (file, target, problem) => {
  const findings = lintFindingsForFiles(floorsRule, { [file]: `import type { B } from '${target}';` });
  expect(findings).toEqual([expect.stringContaining(problem)]);
});
