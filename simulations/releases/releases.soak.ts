import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, inject, it } from 'vitest';
import { postgresUrl } from '../../src/storage/database/testing/postgres/index.ts';
import { additiveReleaseEdits, releaseTestCases } from './releases.ts';
import { createReleaseTestProject } from './testing/project.ts';

const safeSeeds = inject('isFull') ? 12 : 4;

const simulate = (seeds) => ['simulate', '--from', 'HEAD', '--workers', '1', '--seeds', String(seeds)];

async function diffOf(project) {
  const { code, out } = await project.holdfast('diff', 'HEAD', '--json');
  return { code, ids: JSON.parse(out).changes.map(({ id }) => id) };
}

describe.each(releaseTestCases)('$name', ({ change, warning, safeWarning, failure, unsafe, safe }) => {
  it(`is caught ${change ? 'by diff' : 'only by simulation'}`, async () => {
    const project = await createReleaseTestProject();
    project.edit(unsafe);

    expect(await diffOf(project)).toEqual({ code: change ? 1 : 0, ids: [change, warning].filter(Boolean) });
    if (failure === undefined) return;

    const simulated = await project.holdfast(...simulate(100));
    expect(simulated.output).toMatch(failure);
    expect(simulated.code).toBe(1);
  });

  it('passes both commands in its safe version', async () => {
    const project = await createReleaseTestProject();
    project.edit(safe);

    expect(await diffOf(project)).toEqual({ code: 0, ids: [safeWarning].filter(Boolean) });
    expect(await project.holdfast(...simulate(safeSeeds))).toMatchObject({
      code: 0,
      output: expect.stringContaining(`${safeSeeds} seeds passed`),
    });
  });
});

it.each([
  ['its scenario', []],
  ['generated calls', ['--generated']],
  ['PostgreSQL', ['--postgres', postgresUrl]],
])('passes a release that only adds, with %s', async (_, flags) => {
  const project = await createReleaseTestProject();
  project.edit(additiveReleaseEdits);

  expect(await diffOf(project)).toEqual({ code: 0, ids: ['step:shop.purchase.thank'] });
  const { code, output } = await project.holdfast(...simulate(16), ...flags);
  expect(output).toMatch(/After a rollback, this waits for the new release.*16 seeds passed/s);
  expect(code).toBe(0);
});

it('gives each release its own folder of migrations', async () => {
  const project = await createReleaseTestProject();
  const file = join(project.folder, 'sql/1_ledger.sql');
  mkdirSync(join(project.folder, 'sql'));
  writeFileSync(file, 'CREATE TABLE ledger (id TEXT, cents INTEGER);');
  project.edit([
    ['books.ts', '{ implement }', '{ implement, migrationsIn }'],
    ['books.ts', '{ migrations: [', "{ migrations: migrationsIn('sql') ?? ["],
  ]);
  await project.git('add', '.');
  const tree = (await project.git('write-tree')).trim();
  writeFileSync(file, 'CREATE TABLE ledger (id TEXT, cents BIGINT);');

  expect((await project.holdfast('diff', tree)).out).toContain('Breaks migration:books.1');
  const { output } = await project.holdfast('simulate', '--from', tree, '--workers', '1', '--seeds', '5');
  expect(output).toContain('books-1 cannot start the new release');
});
