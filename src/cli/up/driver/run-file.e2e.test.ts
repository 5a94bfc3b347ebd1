import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  claimDataFolder,
  releaseDataFolder,
  type SupervisorPidRecord,
  supervisorPidFilePath,
  writeSupervisorPidFile,
} from './run-file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-run-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const record = (id: string, pid = process.pid): SupervisorPidRecord => ({
  id,
  pid,
  startedAt: '2026-01-01T00:00:00Z',
  config: 'c',
});
/** No process has this pid, because pids end at 2^22. */
const deadPid = 2 ** 22 + 1;
const claim = (id: string) => claimDataFolder(folder, record(id), () => Promise.resolve(true));
const written = (): unknown => JSON.parse(readFileSync(supervisorPidFilePath(folder), 'utf8'));

describe('claimFolder', () => {
  it('grants the folder to one owner, and to the next once that owner is dead', async () => {
    expect(await claim('a')).toEqual({ ok: true, replaced: undefined });
    expect(await claim('b')).toEqual({ ok: false, holder: record('a') });
    writeFileSync(supervisorPidFilePath(folder), JSON.stringify(record('a', deadPid)));
    expect(await claim('b')).toEqual({ ok: true, replaced: record('a', deadPid) });
    releaseDataFolder(folder, 'a');
    expect(written()).toEqual(record('b'));
    releaseDataFolder(folder, 'b');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('fails when a dead record cannot be moved away', async () => {
    writeFileSync(supervisorPidFilePath(folder), JSON.stringify(record('a', deadPid)));
    mkdirSync(`${supervisorPidFilePath(folder)}.b.dead`);
    await expect(claim('b')).rejects.toMatchObject({ code: 'EISDIR' });
    mkdirSync(`${supervisorPidFilePath(folder)}.c`);
    await expect(claim('c')).rejects.toThrow();
  });

  it('fails when the record cannot be read at all', async () => {
    mkdirSync(supervisorPidFilePath(folder));
    await expect(claim('a')).rejects.toMatchObject({ code: 'EISDIR' });
    expect(readdirSync(folder)).toEqual(['up.json']);
  });

  it('waits for the owner to repair a corrupt record', async () => {
    await claim('a');
    writeFileSync(supervisorPidFilePath(folder), '{"id":');
    const claimed = claim('b');
    expect(writeSupervisorPidFile(folder, record('a'))).toBe(true);
    expect(await claimed).toEqual({ ok: false, holder: record('a') });
  });

  it('replaces a corrupt record that no owner repairs', async () => {
    writeFileSync(supervisorPidFilePath(folder), 'x');
    expect(await claim('a')).toEqual({ ok: true, replaced: undefined });
  });
});

describe('writeRunRecord', () => {
  it('rewrites its own changed, corrupt or missing record, but not that of another', async () => {
    await claim('a');
    const steps = [
      () => {},
      () => writeFileSync(supervisorPidFilePath(folder), ''),
      () => writeFileSync(supervisorPidFilePath(folder), JSON.stringify({ ...record('a'), port: 1 })),
      () => unlinkSync(supervisorPidFilePath(folder)),
    ];
    for (const spoil of steps) {
      spoil();
      expect(writeSupervisorPidFile(folder, { ...record('a'), port: 7 })).toBe(true);
      expect(written()).toEqual({ ...record('a'), port: 7 });
    }
    expect(writeSupervisorPidFile(folder, record('b'))).toBe(false);
    expect(written()).toMatchObject({ id: 'a' });
    expect(readdirSync(folder)).toEqual(['up.json']);
  });

  it('leaves no temporary file behind when it fails', async () => {
    mkdirSync(supervisorPidFilePath(folder));
    expect(() => writeSupervisorPidFile(folder, record('a'))).toThrow();
    expect(readdirSync(folder)).toEqual(['up.json']);
  });
});
