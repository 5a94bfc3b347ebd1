import { copyFileSync, rmSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isOutcomeUnknown } from '../errors.ts';
import { databaseAcceptance } from '../testing/acceptance.ts';
import {
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectTestNoteTexts,
} from '../testing/open.ts';
import { newSqlite } from '../testing/place.ts';

databaseAcceptance('SQLite', newSqlite);

async function stage() {
  const { file } = (await removeAfterTest(newSqlite())).place as { file: string };
  const writer = await openNotesTestDatabase({ file });
  const reader = await openNotesTestDatabase({ file });
  onTestFinished(() => void vi.restoreAllMocks());
  return { file, writer, reader };
}

/** Replaces `datasync` of all open files. */
async function flushesWith(fake: () => Promise<void>) {
  const handle = await open(import.meta.filename);
  const spy = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'datasync').mockImplementation(fake);
  await handle.close();
  return spy;
}

it('only its owner may read the file; while it is locked, reads go on and writes wait', async () => {
  const { file, writer } = await stage();
  for (const each of [file, `${file}-wal`]) expect(statSync(each).mode & 0o777).toBe(0o600);
  const other = new DatabaseSync(file);
  other.exec('BEGIN IMMEDIATE');
  const write = insertTestNote(writer, 'a');
  expect(await selectTestNoteTexts(writer)).toEqual([]);
  other.close();
  await write;
  expect(await selectTestNoteTexts(writer)).toEqual(['a']);
});

it('a closed database does not report its write-ahead log as lost', async () => {
  const { place } = await removeAfterTest(newSqlite());
  const log = { info() {}, warn() {}, error: vi.fn() };
  const db = await openNotesTestDatabase(place, { log });
  await db.destroy();

  db.status();
  expect(log.error).not.toHaveBeenCalled();
});

it('a database in memory shows no uncommitted row', async () => {
  const db = await openNotesTestDatabase({ file: ':memory:' });
  let read: Promise<string[]> | undefined;
  const failing = db.exclusively(async (tx) => {
    await insertTestNote(tx, 'a');
    read = selectTestNoteTexts(db);
    await insertTestNote(tx, 'a');
  });
  await expect(failing).rejects.toThrow(/unique/i);
  expect(await read).toEqual([]);
});

describe('a commit', () => {
  it('a commit is acknowledged after its flush, which blocks no writer and is shared', async () => {
    const { writer, reader } = await stage();
    const disk = Promise.withResolvers<void>();
    const flushes = await flushesWith(() => disk.promise);
    let acknowledged = 0;
    const writes = [...'abcdefgh'].map((text) => insertTestNote(writer, text).then(() => acknowledged++));
    await expect.poll(() => selectTestNoteTexts(reader)).toHaveLength(8);
    const settled = reader.settled().then(() => acknowledged++);
    await expect.poll(() => flushes.mock.calls.length).toBe(2);
    expect(acknowledged).toBe(0);
    disk.resolve();
    await Promise.all([...writes, settled]);
    await reader.settled();
    // One flush is for the first commit, one for the other seven commits, and one for the reader.
    expect(flushes).toHaveBeenCalledTimes(3);
  });

  it('migrations share one flush, and are acknowledged after it', async () => {
    const { writer } = await stage();
    const disk = Promise.withResolvers<void>();
    const flushes = await flushesWith(() => disk.promise);
    const acknowledge = vi.fn();

    const migrations = ['CREATE TABLE a (id {id})', 'CREATE TABLE b (id {id})', 'DROP TABLE a'];
    const migrating = writer.migrate('library', migrations).then(acknowledge);
    await expect.poll(() => flushes.mock.calls.length).toBe(1);
    expect(await writer.schemaVersion('library')).toBe(3);
    expect(acknowledge).not.toHaveBeenCalled();

    disk.resolve();
    await migrating;
    expect(flushes).toHaveBeenCalledTimes(1);
  });

  it('the migrations before a failed one are flushed', async () => {
    const { writer } = await stage();
    const flushes = await flushesWith(async () => {});

    const migrating = writer.migrate('library', ['CREATE TABLE a (id {id})', 'DROP TABLE missing']);
    await expect(migrating).rejects.toThrow('Migration 2');
    expect(flushes).toHaveBeenCalledTimes(1);
  });

  it('an instance with no pending migration flushes those that another has left unflushed', async () => {
    const { writer, reader } = await stage();
    const flushes = await flushesWith(async () => {});
    const lastStep = Promise.withResolvers<void>();
    const first = 'CREATE TABLE a (id {id})';

    const migrating = writer.migrate('library', [first, () => lastStep.promise]);
    await expect.poll(() => reader.schemaVersion('library')).toBe(1);
    expect(flushes).not.toHaveBeenCalled();
    await reader.migrate('library', [first]);
    expect(flushes).toHaveBeenCalledTimes(1);

    lastStep.resolve();
    await migrating;
  });

  it('a failed flush fails only a run of migrations that has succeeded', async () => {
    const { writer } = await stage();
    const { writer: other } = await stage();
    await flushesWith(() => Promise.reject(new Error('no space')));
    const first = 'CREATE TABLE a (id {id})';

    await expect(writer.migrate('library', [first, 'DROP TABLE missing'])).rejects.toThrow('Migration 2');
    await expect(other.migrate('library', [first])).rejects.toThrow('cannot be used');
    await expect(other.migrate('library', [first])).resolves.toBeUndefined();
  });

  it('a migration is not acknowledged if the file is deleted while it runs', async () => {
    const { file, writer } = await stage();

    const migrating = writer.migrate('library', [async () => rmSync(file)]);
    await expect(migrating).rejects.toSatisfy(isOutcomeUnknown);
  });

  it('a commit waits while another process recovers the log', async () => {
    const { writer, reader } = await stage();
    const failsOnceWith = (errcode: number) =>
      vi.spyOn(StatementSync.prototype, 'get').mockImplementationOnce(() => {
        throw Object.assign(new Error(`SQLite error ${errcode}`), { errcode });
      });
    const [busyRecovery, cannotRead] = [261, 266];
    failsOnceWith(busyRecovery);
    await insertTestNote(writer, 'a');
    failsOnceWith(cannotRead);
    await expect(reader.settled()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('a commit whose flush fails has an unknown outcome, and is rewritten with the next', async () => {
    const { file, writer } = await stage();
    const flushes = await flushesWith(() => Promise.reject(new Error('EIO: i/o error, fdatasync')));
    await expect(insertTestNote(writer, 'a')).rejects.toSatisfy(isOutcomeUnknown);
    expect(writer.status()).toMatchObject({ isReady: false, servers: [{ role: 'down' }] });
    flushes.mockResolvedValue();
    // An open read blocks the checkpoint.
    const other = new DatabaseSync(file);
    other.exec('BEGIN; SELECT * FROM notes');
    await expect(insertTestNote(writer, 'b')).rejects.toSatisfy(isOutcomeUnknown);
    other.close();
    await insertTestNote(writer, 'c');
    expect(writer.status().isReady).toBe(true);
    // The main file alone is what remains if the log never reached the disk.
    copyFileSync(file, `${file}-copy`);
    expect(flushes).toHaveBeenCalledTimes(1);
    expect(await selectTestNoteTexts(await openNotesTestDatabase({ file: `${file}-copy` }))).toEqual([
      'a',
      'b',
      'c',
    ]);
  });
});
