import { execSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { openDatabase, sql } from '../index.ts';
import { limits } from '../limits.ts';
import { databaseTestHost } from '../testing/open.ts';

/** Opens two databases with a row each, in a folder whose name has a space. */
async function stage() {
  const parent = mkdtempSync(join(tmpdir(), 'holdfast-rescue-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, 'my data');
  const lines = [];
  const log = createLogger({ format: 'text', level: 'warn', write: (line) => lines.push(line) });

  const open = async (name) => {
    const file = join(folder, name, `${name}.sqlite`);
    const database = await openDatabase({ file }, { host: databaseTestHost, log });
    onTestFinished(() => database.destroy());
    await sql`CREATE TABLE notes (id INTEGER)`.execute(database);
    const write = () => sql`INSERT INTO notes VALUES (1)`.execute(database);
    await write();
    return { file, database, write };
  };
  const a = await open('a');
  const b = await open('b');

  const rescue = async () => {
    await expect.poll(() => lines).toHaveLength(1);
    execSync(/rescue="(.*)"/.exec(lines[0])[1], { stdio: 'pipe' });
  };
  return { folder, a, b, lines, rescue };
}

async function rowsAfterClosing({ file, database }) {
  await database.destroy();
  using reopened = new DatabaseSync(file);
  return reopened.prepare('SELECT * FROM notes').all().length;
}

it('one command saves all databases of a deleted folder, also one that has not noticed', async () => {
  const { folder, a, b, rescue } = await stage();
  rmSync(folder, { recursive: true });
  await expect(a.write()).rejects.toThrow('Do not stop the service');

  await rescue();
  await expect(b.write()).rejects.toThrow('Do not stop the service');
  expect([await rowsAfterClosing(a), await rowsAfterClosing(b)]).toEqual([1, 1]);
});

it.each(['', '-wal'])('saves a single a.sqlite%s, and leaves the other database in use', async (ending) => {
  const { a, b, rescue } = await stage();
  rmSync(a.file + ending);
  await expect(a.write()).rejects.toThrow();

  await rescue();
  await b.write();
  expect([await rowsAfterClosing(a), await rowsAfterClosing(b)]).toEqual([1, 2]);
});

it('refuses the next write after any loss, also when its folder has long been unchanged', async () => {
  const replace = (file) => {
    copyFileSync(file, `${file}-copy`);
    renameSync(`${file}-copy`, file);
  };
  const losses = [
    ({ a }) => rmSync(a.file),
    ({ a }) => rmSync(`${a.file}-wal`),
    ({ a }) => replace(`${a.file}-wal`),
    ({ folder }) => renameSync(folder, `${folder}-moved`),
  ];
  const stages = await Promise.all(losses.map(stage));
  const settledMs = performance.now() + limits.fileTimeResolutionMs;
  const writeAll = () => Promise.all(stages.map(({ a }) => a.write()));
  while (performance.now() <= settledMs) await writeAll();
  await writeAll();

  for (const [index, lose] of losses.entries()) {
    lose(stages[index]);
    await expect(stages[index].a.write()).rejects.toThrow(/^Nothing can be saved/);
  }
  await expect.poll(() => stages[0].lines).toHaveLength(1);
});

it('succeeds if the command of another instance has saved the same files', async () => {
  const { folder, a, rescue } = await stage();
  rmSync(folder, { recursive: true });
  await expect(a.write()).rejects.toThrow();

  await rescue();
  await rescue();
  expect(await rowsAfterClosing(a)).toBe(1);
});

it('overwrites no file that has taken the place of a database', async () => {
  const { a, rescue } = await stage();
  rmSync(a.file);
  writeFileSync(a.file, 'other');
  await expect(a.write()).rejects.toThrow();

  await expect(rescue()).rejects.toThrow(/exist/);
  expect(readFileSync(a.file, 'utf8')).toBe('other');
});

it('writes again once a moved folder is back', async () => {
  const { folder, a } = await stage();
  renameSync(folder, `${folder}.moved`);
  await expect(a.write()).rejects.toThrow();

  renameSync(`${folder}.moved`, folder);
  await a.write();
  expect(await rowsAfterClosing(a)).toBe(2);
});
