import { expect } from 'vitest';
import {
  expectDiskFailure,
  expectDiskSuccess,
  listFolder,
  openFile,
  readTextFile,
  writeTextFile,
} from './disk-operations.ts';
import type { DiskStage } from './disk-stage.ts';

export async function testFolderCreation(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  const deep = `${folder}/a/b/c`;
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(deep, done));
  expect(await listFolder(stage, folder)).toEqual(['a']);
  expect(await listFolder(stage, `${folder}/a/b`)).toEqual(['c']);
  expect(await listFolder(stage, deep)).toEqual([]);
  await writeTextFile(stage, `${deep}/file`, 'deep');
  // Creating an existing folder succeeds and keeps its contents.
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(deep, done));
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(folder, done));
  expect(await readTextFile(stage, `${deep}/file`)).toBe('deep');
}

export async function testFolderOverFileFails(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await writeTextFile(stage, `${folder}/file`, 'x');
  await expectDiskFailure<void>(stage, 'exists', (done) => disk.makeDirectory(`${folder}/file`, done));
  await expectDiskFailure<void>(stage, 'not-a-directory', (done) =>
    disk.makeDirectory(`${folder}/file/below`, done),
  );
  expect(await readTextFile(stage, `${folder}/file`)).toBe('x');
}

export async function testFolderListing(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  expect(await listFolder(stage, folder)).toEqual([]);
  const names = ['one', 'two words', 'Ünïcødé-☃', '.hidden', 'x'.repeat(200)];
  for (const name of names) await writeTextFile(stage, `${folder}/${name}`, name);
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(`${folder}/folder`, done));
  expect(await listFolder(stage, folder)).toEqual([...names, 'folder'].sort());
  await expectDiskFailure<readonly string[]>(stage, 'not-found', (done) =>
    disk.list(`${folder}/none`, done),
  );
  await expectDiskFailure<readonly string[]>(stage, 'not-a-directory', (done) =>
    disk.list(`${folder}/one`, done),
  );
}

export async function testOpenRequiresExistingFile(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  const path = `${folder}/file`;
  await expectDiskFailure(stage, 'not-found', (done) => disk.open(path, { create: false }, done));
  await expectDiskFailure(stage, 'not-found', (done) =>
    disk.open(`${folder}/none/file`, { create: true }, done),
  );
  expect(await listFolder(stage, folder)).toEqual([]);
  const file = await openFile(stage, path);
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(0);
  await expectDiskSuccess<void>(stage, (done) => file.close(done));
  expect(await listFolder(stage, folder)).toEqual(['file']);
  await expectDiskFailure(stage, 'not-a-directory', (done) =>
    disk.open(`${path}/below`, { create: true }, done),
  );
}

export async function testOpeningFolderFails(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await expectDiskFailure(stage, 'denied', (done) => disk.open(folder, { create: false }, done));
  await expectDiskFailure(stage, 'denied', (done) => disk.open(folder, { create: true }, done));
}

export async function testAtomicFileRename(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await writeTextFile(stage, `${folder}/new`, 'new bytes');
  await writeTextFile(stage, `${folder}/current`, 'old');
  const old = await openFile(stage, `${folder}/current`, false);
  await expectDiskSuccess<void>(stage, (done) => disk.rename(`${folder}/new`, `${folder}/current`, done));
  expect(await listFolder(stage, folder)).toEqual(['current']);
  expect(await readTextFile(stage, `${folder}/current`)).toBe('new bytes');
  // A handle opened earlier still reads the old file.
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => old.read(0, 100, done));
  expect(new TextDecoder().decode(bytes)).toBe('old');
  await expectDiskSuccess<void>(stage, (done) => old.close(done));
  // Renaming a file onto itself changes nothing.
  await expectDiskSuccess<void>(stage, (done) =>
    disk.rename(`${folder}/current`, `${folder}/current`, done),
  );
  expect(await readTextFile(stage, `${folder}/current`)).toBe('new bytes');
}

export async function testRenameBetweenFolders(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  for (const name of ['left', 'right', 'empty']) {
    await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(`${folder}/${name}`, done));
  }
  await writeTextFile(stage, `${folder}/left/file`, 'moved');
  await expectDiskSuccess<void>(stage, (done) =>
    disk.rename(`${folder}/left/file`, `${folder}/right/other`, done),
  );
  expect(await listFolder(stage, `${folder}/left`)).toEqual([]);
  expect(await readTextFile(stage, `${folder}/right/other`)).toBe('moved');
  await expectDiskSuccess<void>(stage, (done) => disk.rename(`${folder}/right`, `${folder}/empty`, done));
  expect(await listFolder(stage, folder)).toEqual(['empty', 'left']);
  expect(await readTextFile(stage, `${folder}/empty/other`)).toBe('moved');
}

export async function testInvalidRenamesFail(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await expectDiskFailure<void>(stage, 'not-found', (done) =>
    disk.rename(`${folder}/none`, `${folder}/x`, done),
  );
  await writeTextFile(stage, `${folder}/file`, 'x');
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(`${folder}/full/below`, done));
  await expectDiskFailure<void>(stage, 'not-found', (done) =>
    disk.rename(`${folder}/file`, `${folder}/none/x`, done),
  );
  await expectDiskFailure<void>(stage, 'denied', (done) =>
    disk.rename(`${folder}/file`, `${folder}/full`, done),
  );
  await expectDiskFailure<void>(stage, 'not-a-directory', (done) =>
    disk.rename(`${folder}/full`, `${folder}/file`, done),
  );
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(`${folder}/other`, done));
  await expectDiskFailure<void>(stage, 'exists', (done) =>
    disk.rename(`${folder}/other`, `${folder}/full`, done),
  );
  await expectDiskFailure<void>(stage, 'io', (done) =>
    disk.rename(`${folder}/full`, `${folder}/full/below/x`, done),
  );
  expect(await listFolder(stage, folder)).toEqual(['file', 'full', 'other']);
}

export async function testFileAndFolderRemoval(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await writeTextFile(stage, `${folder}/file`, 'x');
  await expectDiskSuccess<void>(stage, (done) => disk.makeDirectory(`${folder}/full/below`, done));
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${folder}/file`, done));
  await expectDiskFailure<void>(stage, 'not-found', (done) => disk.remove(`${folder}/file`, done));
  await expectDiskFailure<void>(stage, 'exists', (done) => disk.remove(`${folder}/full`, done));
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${folder}/full/below`, done));
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${folder}/full`, done));
  expect(await listFolder(stage, folder)).toEqual([]);
}

export async function testRemovedFileStaysUsable(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await writeTextFile(stage, `${folder}/file`, 'still here');
  const file = await openFile(stage, `${folder}/file`, false);
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${folder}/file`, done));
  await writeTextFile(stage, `${folder}/file`, 'another');
  await expectDiskSuccess<void>(stage, (done) => file.write(0, new TextEncoder().encode('S'), done));
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 100, done));
  expect(new TextDecoder().decode(bytes)).toBe('Still here');
  await expectDiskSuccess<void>(stage, (done) => file.close(done));
  expect(await readTextFile(stage, `${folder}/file`)).toBe('another');
}

export async function testFolderSync(stage: DiskStage): Promise<void> {
  const { disk, folder } = stage;
  await writeTextFile(stage, `${folder}/file`, 'x');
  await expectDiskSuccess<void>(stage, (done) => disk.syncDirectory(folder, done));
  await expectDiskFailure<void>(stage, 'not-found', (done) => disk.syncDirectory(`${folder}/none`, done));
  await expectDiskFailure<void>(stage, 'not-a-directory', (done) =>
    disk.syncDirectory(`${folder}/file`, done),
  );
}
