import { copyFileSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { nodeHost } from 'holdfast/host/node';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openSqlite } from './sqlite.ts';
import { databaseAcceptance } from './testing/acceptance.ts';
import { newSqlite } from './testing/place.ts';

databaseAcceptance('SQLite', newSqlite);

const { clock } = nodeHost({ faultsAllowed: false });

it('a SQLite file is for its owner alone; while it is locked, reads go on and writes wait', async () => {
  const { place, remove } = await newSqlite();
  const { file } = place as { file: string };
  const database = await openSqlite(file, clock);
  const other = new DatabaseSync(file);
  try {
    await database.query('CREATE TABLE notes (text TEXT)');
    for (const each of [file, `${file}-wal`]) expect(statSync(each).mode & 0o777).toBe(0o600);
    other.exec('BEGIN IMMEDIATE');
    const late = database.query('INSERT INTO notes VALUES ($1)', 'a');
    await expect(late).rejects.toMatchObject({ code: 'unavailable' });
    const inTime = database.query('INSERT INTO notes VALUES ($1)', 'b');
    expect(await database.query('SELECT text FROM notes')).toEqual([]);
    other.exec('COMMIT');
    await inTime;
    expect(await database.query('SELECT text FROM notes')).toEqual([{ text: 'b' }]);
  } finally {
    other.close();
    await database.close();
    await remove();
  }
});

describe('a commit', () => {
  /** `datasync` of all open files, as `fake` does it. */
  async function flushesWith(fake: () => Promise<void>) {
    const handle = await open(import.meta.filename);
    const spy = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'datasync').mockImplementation(fake);
    await handle.close();
    return spy;
  }

  async function stage() {
    const { place, remove } = await newSqlite();
    const { file } = place as { file: string };
    const databases = [await openSqlite(file, clock), await openSqlite(file, clock)] as const;
    onTestFinished(async () => {
      vi.restoreAllMocks();
      for (const each of databases) await each.close();
      await remove();
    });
    const [writer, reader] = databases;
    await writer.query('CREATE TABLE notes (text TEXT)');
    return { file, writer, reader };
  }

  it('is heard of when it is on the disk, and does not keep others from writing until then', async () => {
    const { file, writer, reader } = await stage();
    const disk = Promise.withResolvers<void>();
    const flushes = await flushesWith(() => disk.promise);
    const heard: string[] = [];
    const write = writer.query("INSERT INTO notes VALUES ('a')").then(() => heard.push('written'));
    expect(await reader.query('SELECT text FROM notes')).toEqual([{ text: 'a' }]);
    const read = reader.settled().then(() => heard.push('settled'));
    await vi.waitFor(() => expect(flushes).toHaveBeenCalledTimes(2));
    const other = new DatabaseSync(file);
    other.exec('BEGIN IMMEDIATE; ROLLBACK');
    other.close();
    expect(heard).toEqual([]);
    disk.resolve();
    await Promise.all([write, read]);
    expect(heard.sort()).toEqual(['settled', 'written']);
    await reader.settled();
    expect(flushes).toHaveBeenCalledTimes(2);
  });

  it('waits while another process recovers the log, and is refused when it cannot be read', async () => {
    const { writer, reader } = await stage();
    const failsOnceWith = (errcode: number) =>
      vi.spyOn(StatementSync.prototype, 'get').mockImplementationOnce(() => {
        throw Object.assign(new Error(`SQLite says ${errcode}`), { errcode });
      });
    const [busyRecovery, cannotRead] = [261, 266];
    failsOnceWith(busyRecovery);
    await writer.query("INSERT INTO notes VALUES ('a')");
    expect(await reader.query('SELECT text FROM notes')).toEqual([{ text: 'a' }]);
    failsOnceWith(cannotRead);
    await expect(reader.settled()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('that the disk did not take is refused, and written again with the next', async () => {
    const { file, writer } = await stage();
    const flushes = await flushesWith(() => Promise.reject(new Error('EIO: i/o error, fdatasync')));
    const write = writer.query("INSERT INTO notes VALUES ('a')");
    await expect(write).rejects.toMatchObject({ code: 'unavailable' });
    await writer.query("INSERT INTO notes VALUES ('b')");
    expect(flushes).toHaveBeenCalledTimes(1);
    // Without the log: what a machine finds that forgot it.
    copyFileSync(file, `${file}-copy`);
    const copy = new DatabaseSync(`${file}-copy`);
    expect(copy.prepare('SELECT text FROM notes').all()).toEqual([{ text: 'a' }, { text: 'b' }]);
    copy.close();
  });

  it('is taken as before once the disk is well again, though a reader was in the way', async () => {
    const { file, writer } = await stage();
    const flushes = await flushesWith(() => Promise.reject(new Error('EIO: i/o error, fdatasync')));
    const write = () => writer.query("INSERT INTO notes VALUES ('a')");
    await expect(write()).rejects.toMatchObject({ code: 'unavailable' });
    flushes.mockResolvedValue();
    const other = new DatabaseSync(file);
    other.exec('BEGIN; SELECT * FROM notes');
    await expect(write()).rejects.toMatchObject({ code: 'unavailable' });
    other.close();
    await write();
    await write();
    expect(flushes).toHaveBeenCalledTimes(2);
  });
});
