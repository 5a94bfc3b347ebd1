import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { releaseTestCases } from './releases.ts';
import { createReleaseTestProject } from './testing/project.ts';

const named = (name) => releaseTestCases.find((release) => release.name === name);
const renamedConsumer = named('a renamed consumer');
const changedUnit = named('a column whose unit changes');
const simulate = (...flags) => ['simulate', '--from', 'HEAD', '--workers', '1', ...flags];

it('reports a renamed consumer and other dependencies, and leaves the repository as it is', async () => {
  const project = await createReleaseTestProject();
  project.edit([...renamedConsumer.unsafe, ['package.json', '^4.0.0', '^4.1.0']]);
  const status = await project.git('status', '--porcelain', '--ignored');

  const { code, output } = await project.holdfast('diff', 'HEAD');
  expect(output).toMatch(/^Breaks consumer:books.tally\n.*bookSale.*\n.*formerName: 'tally'/m);
  expect(output).toContain('different dependencies: zod ^4.0.0 becomes ^4.1.0');
  expect(code).toBe(1);
  expect(await project.git('status', '--porcelain', '--ignored')).toBe(status);

  const accepted = await project.holdfast('diff', 'HEAD', '--accept', 'consumer:books.tally');
  expect(accepted).toMatchObject({
    code: 0,
    out: 'No breaking change since HEAD, besides 1 accepted.\n',
  });
});

it('compares with a folder, and explains a name that is neither a folder nor a revision', async () => {
  const project = await createReleaseTestProject('app');
  cpSync(project.folder, join(project.repository, 'older'), { recursive: true });
  project.edit(renamedConsumer.safe);

  expect(await project.holdfast('diff', '../older')).toMatchObject({ code: 0 });
  const unknown = await project.holdfast('diff', 'v9');
  expect(unknown).toMatchObject({ code: 1, output: expect.stringContaining('neither a folder nor') });
});

it('gives the old release its own version of a workspace', async () => {
  const project = await createReleaseTestProject('app');
  const names = join(project.repository, 'names');
  mkdirSync(names);
  symlinkSync(names, join(project.repository, 'node_modules/names'), 'junction');
  writeFileSync(join(names, 'index.mjs'), "export const name = 'tally';");
  project.edit([['books.ts', 'tally: {', "[(await import('names/index.mjs')).name]: {"]]);
  await project.git('add', '.');
  const tree = (await project.git('write-tree')).trim();
  writeFileSync(join(names, 'index.mjs'), "export const name = 'other';");

  expect((await project.holdfast('diff', tree)).out).toContain('Breaks consumer:books.tally');
});

it('finds a column whose unit changes, and names the release of each process', async () => {
  const project = await createReleaseTestProject();
  project.edit(changedUnit.unsafe);

  const { code, output } = await project.holdfast(...simulate());
  expect(output).toMatch(/fails in a rollout without any fault: An order has another price/);
  expect(output).toMatch(/shop-\d \(new\) +replaces the old release/);
  expect(output).toMatch(/ {2}shop-\d +old, new from \d/);
  expect(output).toContain('Replay it with: npx holdfast simulate --from HEAD --seed');
  expect(code).toBe(1);
});

it('finds that column with generated calls too', async () => {
  const project = await createReleaseTestProject();
  project.edit(changedUnit.unsafe);

  const { code, output } = await project.holdfast(...simulate('--generated'));
  expect(output).toMatch(/shop.list.* changes with the release|responded with 500/);
  expect(code).toBe(1);
});

it('passes a safe release, with the old scenario if the new one needs the new release', async () => {
  const project = await createReleaseTestProject();
  const readsNewColumn = "await database('shop').selectFrom('orders').select('mills').execute();";
  project.edit([
    ...changedUnit.safe,
    ['scenario.ts', 'const orders =', `${readsNewColumn} const orders =`],
  ]);

  const { code, output } = await project.holdfast(...simulate('--seeds', '3'));
  expect(output).toMatch(
    /new one: books-1, shop-1, shop-2.*rolled back.*its own scenario.*3 seeds passed/s,
  );
  expect(code).toBe(0);
});
