import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { copyOneMoment, listFiles } from './live-copy.ts';

/** Copies a folder, and calls `change` with a rising number whenever the copy is about to list the files. */
async function copyWhile(folder, change) {
  const destination = createFolderWith({});
  let count = 0;
  const list = () => {
    change(count++);
    return listFiles(new Map([['data', folder]]));
  };
  await copyOneMoment(list, destination);
  return join(destination, 'data');
}

it('copies databases and other files as they were at one moment', async () => {
  const folder = join(createFolderWith({}), 'data');
  mkdirSync(folder);
  const database = new DatabaseSync(join(folder, 'live.sqlite'));
  onTestFinished(() => database.close());
  database.exec('PRAGMA journal_mode = WAL; CREATE TABLE uploads (n)');

  const copy = await copyWhile(folder, (n) => {
    database.exec(`INSERT INTO uploads VALUES (${n})`);
    if (n > 2) return;
    rmSync(join(folder, `upload-${n - 1}`), { force: true });
    writeFileSync(join(folder, `upload-${n}`), '');
    writeFileSync(join(folder, 'latest'), String(n));
  });

  expect(readdirSync(copy)).toEqual(['latest', 'live.sqlite', 'upload-2']);
  expect(readFileSync(join(copy, 'latest'), 'utf8')).toBe('2');
  const copied = new DatabaseSync(join(copy, 'live.sqlite'));
  onTestFinished(() => copied.close());
  expect(copied.prepare('SELECT max(n) AS n FROM uploads').get().n).toBe(2);
});

it('names a file that never stops changing', async () => {
  const folder = createFolderWith({});
  const copying = copyWhile(folder, () => appendFileSync(join(folder, 'journal'), 'x'));
  await expect(copying).rejects.toThrow('journal keeps changing');
});

async function copyOfNotes(statements) {
  const folder = join(createFolderWith({}), 'data');
  mkdirSync(folder);
  const database = new DatabaseSync(join(folder, 'live.sqlite'));
  onTestFinished(() => database.close());
  database.function('own', { deterministic: true }, (text) => text);
  database.exec(`PRAGMA journal_mode = WAL; CREATE TABLE notes (text);
    INSERT INTO notes VALUES ('a deleted person'), ('kept');
    DELETE FROM notes WHERE rowid = 1; ${statements}`);

  const copy = await copyWhile(folder, () => {});
  expect(readdirSync(copy)).toEqual(['live.sqlite']);
  const copied = new DatabaseSync(join(copy, 'live.sqlite'));
  onTestFinished(() => copied.close());
  return {
    text: readFileSync(join(copy, 'live.sqlite'), 'latin1'),
    rows: copied.prepare('SELECT notes.rowid, text, journal_mode FROM notes, pragma_journal_mode').all(),
  };
}

it('leaves deleted rows out of a copy, and keeps the rowids and the journal mode', async () => {
  const { text, rows } = await copyOfNotes('');
  expect(text).not.toContain('deleted person');
  expect(rows).toEqual([{ rowid: 2, text: 'kept', journal_mode: 'wal' }]);
});

it("copies a database whose index needs its program's own function", async () => {
  expect((await copyOfNotes('CREATE INDEX by_own ON notes (own(text))')).rows).toHaveLength(1);
});
