import { expect } from 'vitest';
import type { DiskFailure, DiskFile, DiskOutcome, Done } from '../disk.ts';
import type { DiskStage } from './disk-stage.ts';

/** Starts an operation, and checks that it completes asynchronously and exactly once. */
export function startDiskOperation<T>(
  stage: DiskStage,
  begin: (done: Done<T>) => void,
): { readonly outcome: () => Promise<DiskOutcome<T>> } {
  const outcomes: DiskOutcome<T>[] = [];
  let returned = false;
  begin((outcome) => {
    expect(returned, 'the completion comes after the call').toBe(true);
    expect(outcomes.length, 'the completion comes once').toBe(0);
    outcomes.push(outcome);
  });
  returned = true;
  return {
    outcome: async () => {
      await stage.until(() => outcomes.length > 0, 'the operation completes');
      return outcomes[0] as DiskOutcome<T>;
    },
  };
}

export async function expectDiskSuccess<T>(stage: DiskStage, begin: (done: Done<T>) => void): Promise<T> {
  const outcome = await startDiskOperation(stage, begin).outcome();
  if (!outcome.ok) throw new Error(`${outcome.failure.kind}: ${outcome.failure.message}`);
  return outcome.value;
}

export async function expectDiskFailure<T>(
  stage: DiskStage,
  kind: DiskFailure['kind'],
  begin: (done: Done<T>) => void,
): Promise<void> {
  const outcome = await startDiskOperation(stage, begin).outcome();
  if (outcome.ok) throw new Error(`Succeeded, where ${kind} was expected.`);
  expect(outcome.failure.kind).toBe(kind);
  expect(outcome.failure.message).not.toBe('');
}

export function openFile(stage: DiskStage, path: string, create = true): Promise<DiskFile> {
  return expectDiskSuccess<DiskFile>(stage, (done) => stage.disk.open(path, { create }, done));
}

export async function writeTextFile(stage: DiskStage, path: string, text: string): Promise<void> {
  const file = await openFile(stage, path);
  await expectDiskSuccess<void>(stage, (done) => file.truncate(0, done));
  await expectDiskSuccess<void>(stage, (done) => file.write(0, new TextEncoder().encode(text), done));
  await expectDiskSuccess<void>(stage, (done) => file.close(done));
}

export async function readTextFile(stage: DiskStage, path: string): Promise<string> {
  const file = await openFile(stage, path, false);
  const bytes = await expectDiskSuccess<Uint8Array>(stage, (done) => file.read(0, 1_000_000, done));
  await expectDiskSuccess<void>(stage, (done) => file.close(done));
  return new TextDecoder().decode(bytes);
}

export async function listFolder(stage: DiskStage, path: string): Promise<string[]> {
  const names = await expectDiskSuccess<readonly string[]>(stage, (done) => stage.disk.list(path, done));
  return [...names].sort();
}
