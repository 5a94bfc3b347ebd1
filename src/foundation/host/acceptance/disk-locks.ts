import { expect } from 'vitest';
import type { DiskLock } from '../disk.ts';
import { expectDiskFailure, expectDiskSuccess, listFolder, startDiskOperation } from './disk-operations.ts';
import type { DiskStage } from './disk-stage.ts';

export async function testFileLockIsExclusive(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/lock`;
  for (let round = 0; round < 3; round++) {
    const first = await take(stage, path);
    // Locking creates no other file, which would need disk space.
    expect(await listFolder(stage, stage.folder)).toEqual(['lock']);
    await expectDiskFailure(stage, 'in-use', (done) => stage.disk.lock(path, done));
    await expectDiskFailure(stage, 'in-use', (done) => stage.disk.lock(`${stage.folder}/./lock`, done));
    await release(stage, first);
    expect(await listFolder(stage, stage.folder)).toEqual(['lock']);
  }
}

export async function testFileLocksAreIndependent(stage: DiskStage): Promise<void> {
  const one = startDiskOperation<DiskLock>(stage, (done) => stage.disk.lock(`${stage.folder}/one`, done));
  const other = startDiskOperation<DiskLock>(stage, (done) =>
    stage.disk.lock(`${stage.folder}/other`, done),
  );
  for (const each of [one, other]) {
    const outcome = await each.outcome();
    if (!outcome.ok) throw new Error(outcome.failure.message);
    await release(stage, outcome.value);
  }
}

export async function testFileLockInMissingFolder(stage: DiskStage): Promise<void> {
  await expectDiskFailure(stage, 'not-found', (done) => stage.disk.lock(`${stage.folder}/none/lock`, done));
}

function take(stage: DiskStage, path: string): Promise<DiskLock> {
  return expectDiskSuccess<DiskLock>(stage, (done) => stage.disk.lock(path, done));
}

function release(stage: DiskStage, lock: DiskLock): Promise<void> {
  return expectDiskSuccess<void>(stage, (done) => lock.release(done));
}
