import { expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { barbershopLayersRule, bookingSqlRule } from './barbershop.ts';

const findingsOf = (rule, file, text) =>
  lintFindingsForFiles(rule, { [`systems/barbershop/${file}`]: text });

it.each([
  ['booking/routes/a.ts', '../core/b.ts'],
  ['booking/core/a.ts', './b.ts'],
  ['booking/core/a.ts', '../../contracts/b.ts'],
  ['booking/core/a.test.ts', '../service.ts'],
  ['page/a.ts', './booking/b.ts'],
  ['system.ts', './analytics/commands.ts'],
])('lets %s import %s', (file, target) => {
  expect(findingsOf(barbershopLayersRule, file, `import '${target}';`)).toEqual([]);
});

it.each([
  ['booking/store/a.ts', '../actions/b.ts', 'booking/store comes before booking/actions'],
  ['booking/routes/a.ts', '../loose.ts', 'Give booking/loose.ts a place'],
  ['booking/routes/a.ts', '../../chat/b.ts', 'Only chat imports'],
  ['contracts/a.ts', '../booking/limits.ts', 'Only booking imports'],
])('reports that %s imports a type from %s', (file, target, problem) => {
  expect(findingsOf(barbershopLayersRule, file, `import type { B } from '${target}';`)).toEqual([
    expect.stringContaining(problem),
  ]);
});

it.each(["tx.deleteFrom('waiting');", 'sql`VACUUM`;'])("allows %s only in booking's store", (text) => {
  expect(findingsOf(bookingSqlRule, 'booking/store/a.ts', text)).toEqual([]);
  expect(findingsOf(bookingSqlRule, 'booking/actions/a.ts', text)).toHaveLength(1);
});
