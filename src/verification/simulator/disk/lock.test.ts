import { describe, expect, it } from 'vitest';
import type { DiskLock, DiskOutcome } from '../../../foundation/host/index.ts';
import {
  countOutcomesAcrossSeeds,
  openTestDiskFile,
  readTestDiskFile,
  repeatedLetterBytes,
  summarizeByteRuns,
  writeTestDiskFile,
} from './testing/files.ts';
import { diskFixture } from './testing/stage.ts';

describe('a lock', () => {
  it('a lock is released by a process crash or a power cut', () => {
    for (const kind of ['process', 'power'] as const) {
      const at = diskFixture(1);
      const lock = (): DiskOutcome<DiskLock> => at.do<DiskLock>((done) => at.host.disk.lock('/lock', done));
      expect(lock().ok).toBe(true);
      expect(lock()).toMatchObject({ failure: { kind: 'in-use' } });
      at.host.crash(kind);
      at.host.restart();
      expect(lock().ok).toBe(true);
    }
  });

  it('a lock is released even if the release reports a disk error', () => {
    let failed = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const at = diskFixture(seed, { readFailureChance: 0.5 });
      const lock = (): DiskOutcome<DiskLock> => at.do<DiskLock>((done) => at.host.disk.lock('/lock', done));
      let first = lock();
      while (!first.ok) first = lock();
      const { value } = first;
      if (!at.do<void>((done) => value.release(done)).ok) failed++;
      for (let again = lock(); !again.ok; again = lock())
        expect(again.failure.kind, `seed ${seed}`).toBe('io');
    }
    expect(failed).toBeGreaterThan(0);
  });

  it('a lock is held until the pending operations of a crashed holder complete', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('-', 1), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<DiskLock>((done) => at.host.disk.lock('/lock', done));
      file.write(0, repeatedLetterBytes('a', 1), () => expect.unreachable());
      at.host.crash('process');
      at.host.restart();
      at.ok<DiskLock>((done) => at.host.disk.lock('/lock', done));
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()]).toEqual(['a']);
  });
});
