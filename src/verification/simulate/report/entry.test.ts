import { expect, it } from 'vitest';
import { describeCause } from './entry.ts';
import { writerAt } from './location.ts';
import { renderFindingHtml } from './page.ts';
import { remedyFor } from './remedy.ts';

const first = {
  id: 'race:a',
  check: 'race',
  harmKind: 'lost-write',
  operations: ['a', 'b'],
  tables: ['carts'],
  code: { table: 'carts', writes: ['src/save.ts:9 from src/a.ts:2'], writers: ['src/save.ts:9'] },
};

it('keeps an entry short, however many findings and tables it has', () => {
  const many = Array.from({ length: 30 }, (_, index) => `item${index}`);
  const shown = {
    harm: 'Wrong',
    title: 'Held',
    calls: ['a()', 'b()'],
    log: [],
    remedy: 'Lock.',
    replay: 'Replay it.',
  };
  const text = describeCause(
    many.map((id) => ({ ...first, ...shown, id, earlierOperations: many, furtherDifferences: many })),
  );

  expect(text).toMatch(/^Lost write: Wrong\.\n +Ids: +item0\n/);
  expect(text).toContain('item3 (--json has 26 more)');
  expect(text.split('\n')).toHaveLength(15);
});

it.each([
  ['unlocked-read', 'postgresql', /FOR UPDATE/, /Redis/],
  ['unlocked-read', 'sqlite', /one transaction/, /FOR UPDATE|Redis/],
  ['check-before-insert', 'sqlite', /unique constraint/, /FOR UPDATE|serializable/],
  ['redis-read', 'postgresql', /Lua/, /UPDATE/],
])('advises only what fits the pattern %s beside %s', (racePattern, system, fitting, foreign) => {
  const remedy = remedyFor({ ...first, racePattern }, system);
  expect(remedy).toMatch(fitting);
  expect(remedy).not.toMatch(foreign);
});

it('advises no row lock for a race that needs both calls in one process', () => {
  const remedy = remedyFor({ ...first, needsOneProcess: true }, 'postgresql');
  expect(remedy).toContain('one process gets both calls');
  expect(remedy).not.toContain('FOR UPDATE');
});

it.each([
  ['save.ts:9 from a.ts:2', 'save.ts:9'],
  ['query.ts:4 from a.ts:2', 'query.ts:4 from a.ts:2'],
  ['update.ts:7 from a.ts:2', 'update.ts:7 from a.ts:2'],
])('attributes a write at %s to %s', (site, writer) => {
  const points = [
    { kind: 'read', tables: ['carts'], site: 'query.ts:4 from a.ts:1' },
    { kind: 'read', tables: ['carts'], site, isUncommitted: true },
    { kind: 'commit', tables: ['stock'], site: 'update.ts:7 from a.ts:3' },
  ];
  expect(writerAt(site, 'carts', points)).toBe(writer);
});

it('shows the lines of code and the further differences on the page too', () => {
  const rest = { title: '', remedy: '', replay: '', history: [], calls: [], found: [], allowed: [] };
  const page = renderFindingHtml({ ...first, ...rest, furtherDifferences: ['`carts`: note is "<b>"'] }, []);

  expect(page).toContain('<code>carts</code> is written at src/save.ts:9');
  expect(page).toContain('note is &#34;&#60;b&#62;&#34;');
});
