import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder, watchTimeoutMs } from '../testing/harness.ts';

it('watch mode names an edited migration once, refreshes types, and goes on after db reset', async () => {
  const folder = new TestFolder(`export default { services: { notes: { module: './notes.ts' } },
    registry: false, gateway: false, collector: false, console: false };`);
  onTestFinished(() => folder.close());
  const writeTable = (columns) => {
    const database = { migrations: [`CREATE TABLE notes (${columns})`] };
    folder.write('notes.ts', `export default ${JSON.stringify({ name: 'notes', database })};`);
  };
  folder.write('package.json', '{"type":"module"}');
  writeTable('half TEXT');
  await folder.run('db', 'types');
  const up = await folder.up(['--watch']);
  await up.sees(/Watching for changes/, watchTimeoutMs);

  writeTable('whole TEXT');
  await up.sees(/db reset notes/);
  await expect.poll(async () => (await folder.row('notes-1')).restarts).toBeGreaterThan(2);
  expect(up.out.match(/^notes-1 .*was edited/gm)).toHaveLength(1);

  const onPostgres = folder.start(['db', 'reset'], { DATABASE_URL: 'postgres://127.0.0.1:1/none' });
  expect([(await onPostgres.exit).code, onPostgres.err]).toEqual([
    1,
    expect.stringMatching(/only for the local databases/),
  ]);
  expect(await folder.run('db', 'reset', 'notes')).toMatchObject({ code: 0, err: '' });
  expect((await folder.row('notes-1')).state).toBe('ready');

  using old = new DatabaseSync(globSync(join(folder.data, 'reset/*/notes/notes.sqlite'))[0]);
  expect(old.prepare('SELECT half FROM notes').all()).toEqual([]);
  await up.sees(/notes.tables.ts has the new table types/);
  expect(readFileSync(join(folder.path, 'notes.tables.ts'), 'utf8')).toContain('whole');
});
