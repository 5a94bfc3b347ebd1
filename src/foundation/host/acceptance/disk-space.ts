import { expect } from 'vitest';
import type { DiskFile } from '../disk.ts';
import {
  expectDiskFailure,
  expectDiskSuccess,
  listFolder,
  openFile,
  readTextFile,
  writeTextFile,
} from './disk-operations.ts';
import type { DiskStage } from './disk-stage.ts';
import { expectEqualBytes, testPatternBytes } from './network-pair.ts';

export async function testDiskFullFailures(stage: DiskStage): Promise<void> {
  const { disk, folder, faults } = stage;
  await writeTextFile(stage, `${folder}/kept`, 'kept');
  await writeTextFile(stage, `${folder}/gone`, 'gone');
  const file = await openFile(stage, `${folder}/kept`, false);
  const id = faults.inject({ kind: 'disk', full: true });
  await expectDiskFailure<void>(stage, 'full', (done) => file.write(0, new Uint8Array(1), done));
  await expectDiskFailure(stage, 'full', (done) => disk.open(`${folder}/new`, { create: true }, done));
  await expectDiskFailure<void>(stage, 'full', (done) => disk.makeDirectory(`${folder}/folder`, done));
  expect(await listFolder(stage, folder)).toEqual(['gone', 'kept']);
  expect(await readTextFile(stage, `${folder}/kept`)).toBe('kept');
  await expectDiskSuccess<void>(stage, (done) => file.sync(done));
  await expectDiskSuccess<void>(stage, (done) => file.truncate(2, done));
  await expectDiskSuccess<void>(stage, (done) => disk.rename(`${folder}/kept`, `${folder}/renamed`, done));
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${folder}/gone`, done));
  await expectDiskSuccess<void>(stage, (done) => disk.syncDirectory(folder, done));
  faults.heal(id);
  await expectDiskSuccess<void>(stage, (done) => file.write(2, new TextEncoder().encode('lt'), done));
  await expectDiskSuccess<void>(stage, (done) => file.close(done));
  expect(await listFolder(stage, folder)).toEqual(['renamed']);
  expect(await readTextFile(stage, `${folder}/renamed`)).toBe('kelt');
}

export async function testDiskFailureKeepsOtherData(stage: DiskStage): Promise<void> {
  const { disk, folder, faults } = stage;
  const path = `${folder}/file`;
  const bytes = testPatternBytes(10_000, 7);
  const plain = await openFile(stage, path);
  const through = await expectDiskSuccess<DiskFile>(stage, (done) =>
    disk.open(path, { create: false, writeThrough: true }, done),
  );
  await expectDiskSuccess<void>(stage, (done) => plain.write(0, bytes, done));
  const id = faults.inject({ kind: 'disk', full: true });
  for (const file of [plain, through]) {
    await expectDiskFailure<void>(stage, 'full', (done) => file.write(4000, new Uint8Array(2000), done));
  }
  faults.heal(id);
  await expectDiskSuccess<void>(stage, (done) => plain.sync(done));
  const back = await expectDiskSuccess<Uint8Array>(stage, (done) => plain.read(0, 20_000, done));
  // Any part of the failed write may be present; all other writes must be complete.
  back.set(bytes.subarray(4000, 6000), 4000);
  expectEqualBytes(back, bytes);
  for (const file of [plain, through]) {
    await expectDiskSuccess<void>(stage, (done) => file.write(4000, bytes.subarray(4000, 6000), done));
  }
  expectEqualBytes(
    await expectDiskSuccess<Uint8Array>(stage, (done) => through.read(0, 20_000, done)),
    bytes,
  );
  for (const file of [plain, through]) await expectDiskSuccess<void>(stage, (done) => file.close(done));
}
