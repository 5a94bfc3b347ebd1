import { expect } from 'vitest';
import type { DiskFile } from '../disk.ts';
import {
  expectDiskFailure,
  expectDiskSuccess,
  openFile,
  readTextFile,
  startDiskOperation,
  writeTextFile,
} from './disk-operations.ts';
import type { DiskStage } from './disk-stage.ts';
import { expectEqualBytes, testPatternBytes } from './network-pair.ts';

export async function testFileReadsWrittenBytes(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  const bytes = testPatternBytes(5000, 1);
  await expectDiskSuccess<void>(stage, (done) => file.write(0, bytes, done));
  expectEqualBytes(bytes, testPatternBytes(5000, 1));
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(5000);
  for (const [position, length] of [
    [0, 5000],
    [0, 1],
    [4999, 1],
    [4990, 100],
    [1234, 2345],
    [5000, 10],
    [99_999, 10],
  ] as const) {
    const part = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(position, length, done));
    expectEqualBytes(part, bytes.subarray(position, position + length));
    // The caller owns the array, so changing it must not affect the file.
    part.fill(0);
  }
  await expectDiskSuccess<void>(stage, (done) => file.write(100, new Uint8Array([1, 2, 3]), done));
  const changed = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(98, 7, done));
  expect([...changed]).toEqual([bytes[98], bytes[99], 1, 2, 3, bytes[103], bytes[104]]);
  await close(stage, file);
}

export async function testFileGapsAreFilled(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  await expectDiskSuccess<void>(stage, (done) => file.write(10, new Uint8Array([7]), done));
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 100, done));
  expect([...bytes]).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7]);
  await close(stage, file);
}

export async function testFileTruncation(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  await expectDiskSuccess<void>(stage, (done) => file.write(0, new Uint8Array([1, 2, 3, 4, 5, 6]), done));
  await expectDiskSuccess<void>(stage, (done) => file.truncate(3, done));
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(3);
  await expectDiskSuccess<void>(stage, (done) => file.truncate(5, done));
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 100, done));
  expect([...bytes]).toEqual([1, 2, 3, 0, 0]);
  await expectDiskSuccess<void>(stage, (done) => file.truncate(0, done));
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(0);
  await close(stage, file);
}

export async function testFileContentsAfterReopen(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/file`;
  await writeTextFile(stage, path, 'kept');
  for (const create of [true, false]) {
    const file = await openFile(stage, path, create);
    expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(4);
    await close(stage, file);
  }
  expect(await readTextFile(stage, path)).toBe('kept');
}

export async function testFileHandlesShareContents(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/file`;
  const one = await openFile(stage, path);
  const other = await openFile(stage, path, false);
  await expectDiskSuccess<void>(stage, (done) => one.write(0, new Uint8Array([1, 2, 3]), done));
  await expectDiskSuccess<void>(stage, (done) => other.write(1, new Uint8Array([9]), done));
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => one.read(0, 10, done));
  expect([...bytes]).toEqual([1, 9, 3]);
  await close(stage, one);
  expect(await expectDiskSuccess<number>(stage, (done) => other.size(done))).toBe(3);
  await close(stage, other);
}

export async function testZeroLengthFileIo(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  await expectDiskSuccess<void>(stage, (done) => file.write(100, new Uint8Array(0), done));
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(0);
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 0, done));
  expect(bytes.byteLength).toBe(0);
  await close(stage, file);
}

export async function testLargeFileWrite(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/file`;
  const bytes = testPatternBytes(5_000_000, 2);
  const file = await openFile(stage, path);
  await expectDiskSuccess<void>(stage, (done) => file.write(0, bytes, done));
  await expectDiskSuccess<void>(stage, (done) => file.sync(done));
  await close(stage, file);
  const again = await openFile(stage, path, false);
  const back = await expectDiskSuccess<Uint8Array>(stage, (done) => again.read(0, 6_000_000, done));
  expectEqualBytes(back, bytes);
  await close(stage, again);
}

export async function testConcurrentFileOperations(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  const bytes = testPatternBytes(64 * 1000, 3);
  const writes = Array.from({ length: 64 }, (_, index) =>
    startDiskOperation<void>(stage, (done) =>
      file.write(index * 1000, bytes.subarray(index * 1000, (index + 1) * 1000), done),
    ),
  );
  for (const each of writes) expect((await each.outcome()).ok).toBe(true);
  const reads = Array.from({ length: 64 }, (_, index) =>
    startDiskOperation<Uint8Array>(stage, (done) => file.read(index * 1000, 1000, done)),
  );
  for (const [index, each] of reads.entries()) {
    const outcome = await each.outcome();
    expectEqualBytes(
      outcome.ok ? outcome.value : new Uint8Array(0),
      bytes.subarray(index * 1000, (index + 1) * 1000),
    );
  }
  await close(stage, file);
}

export async function testFileSync(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  await expectDiskSuccess<void>(stage, (done) => file.sync(done));
  await expectDiskSuccess<void>(stage, (done) => file.write(0, testPatternBytes(1000, 4), done));
  await expectDiskSuccess<void>(stage, (done) => file.sync(done));
  await expectDiskSuccess<void>(stage, (done) => file.truncate(10, done));
  await expectDiskSuccess<void>(stage, (done) => file.sync(done));
  expect(await expectDiskSuccess<number>(stage, (done) => file.size(done))).toBe(10);
  await close(stage, file);
}

export async function testWriteThroughFile(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/file`;
  const options = { create: true, writeThrough: true };
  const file = await expectDiskSuccess<DiskFile>(stage, (done) => stage.disk.open(path, options, done));
  const bytes = testPatternBytes(100_000, 6);
  await expectDiskSuccess<void>(stage, (done) => file.write(0, bytes.subarray(0, 60_000), done));
  await expectDiskSuccess<void>(stage, (done) => file.write(60_000, bytes.subarray(60_000), done));
  await expectDiskSuccess<void>(stage, (done) => file.write(10, new Uint8Array(0), done));
  bytes.set([1, 2, 3], 50_000);
  await expectDiskSuccess<void>(stage, (done) => file.write(50_000, new Uint8Array([1, 2, 3]), done));
  expectEqualBytes(
    await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 200_000, done)),
    bytes,
  );
  await close(stage, file);
  const again = await openFile(stage, path, false);
  expectEqualBytes(
    await expectDiskSuccess<Uint8Array>(stage, (done) => again.read(0, 200_000, done)),
    bytes,
  );
  await close(stage, again);
}

export async function testClosedFileErrors(stage: DiskStage): Promise<void> {
  const file = await openFile(stage, `${stage.folder}/file`);
  await close(stage, file);
  await expectDiskFailure<number>(stage, 'closed', (done) => file.size(done));
  await expectDiskFailure<Uint8Array>(stage, 'closed', (done) => file.read(0, 1, done));
  await expectDiskFailure<void>(stage, 'closed', (done) => file.write(0, new Uint8Array(1), done));
  await expectDiskFailure<void>(stage, 'closed', (done) => file.truncate(0, done));
  await expectDiskFailure<void>(stage, 'closed', (done) => file.sync(done));
  await expectDiskFailure<void>(stage, 'closed', (done) => file.close(done));
}

export async function testFileCloseAwaitsPendingIo(stage: DiskStage): Promise<void> {
  const path = `${stage.folder}/file`;
  const file = await openFile(stage, path);
  const order: string[] = [];
  const bytes = testPatternBytes(2_000_000, 5);
  const written = startDiskOperation<void>(stage, (done) =>
    file.write(0, bytes, (outcome) => {
      order.push('written');
      done(outcome);
    }),
  );
  const closing = startDiskOperation<void>(stage, (done) =>
    file.close((outcome) => {
      order.push('closed');
      done(outcome);
    }),
  );
  await expectDiskFailure<void>(stage, 'closed', (done) => file.sync(done));
  expect((await closing.outcome()).ok).toBe(true);
  expect((await written.outcome()).ok).toBe(true);
  expect(order).toEqual(['written', 'closed']);
  const again = await openFile(stage, path, false);
  expect(await expectDiskSuccess<number>(stage, (done) => again.size(done))).toBe(bytes.byteLength);
  await close(stage, again);
}

function close(stage: DiskStage, file: DiskFile): Promise<void> {
  return expectDiskSuccess<void>(stage, (done) => file.close(done));
}
