import { describe, expect, it } from 'vitest';
import type { DiskFile } from '../../../foundation/host/index.ts';
import {
  openTestDiskFile,
  powerCycle,
  readTestDiskFile,
  repeatedLetterBytes,
  summarizeByteRuns,
  writeTestDiskFile,
} from './testing/files.ts';
import { diskFixture } from './testing/stage.ts';

describe('disk faults', () => {
  it('a full disk rejects growth and new files, but allows overwrites and reads', () => {
    const at = diskFixture(1);
    writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 100), 'both');
    const file = openTestDiskFile(at, '/file');
    at.host.setDiskFull(true);
    expect(at.do<void>((done) => file.write(50, repeatedLetterBytes('b', 100), done))).toMatchObject({
      failure: { kind: 'full' },
    });
    expect(at.do((done) => at.host.disk.open('/new', { create: true }, done))).toMatchObject({
      failure: { kind: 'full' },
    });
    expect(readTestDiskFile(at, '/file')?.byteLength).toBe(100);
    at.ok<void>((done) => file.write(0, repeatedLetterBytes('c', 10), done));
    at.ok<void>((done) => file.sync(done));
    at.host.setDiskFull(false);
    at.ok<void>((done) => file.write(50, repeatedLetterBytes('b', 100), done));
    expect(summarizeByteRuns(readTestDiskFile(at, '/file'))).toBe('cab');
  });

  it('an injected disk fault fails and delays operations', () => {
    const at = diskFixture(1);
    writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 100), 'both');
    at.host.faults.inject({ kind: 'disk', full: true, delayMs: 40 });
    const startMs = at.simulation.nowMs;
    expect(at.do<void>((done) => at.host.disk.makeDirectory('/new', done))).toMatchObject({
      failure: { kind: 'full' },
    });
    expect(at.simulation.nowMs - startMs).toBeGreaterThan(40);
  });

  it('a failed write may have written part of its data', () => {
    const lengths = new Set<number>();
    let failures = 0;
    for (let seed = 1; seed <= 100; seed++) {
      const at = diskFixture(seed, { writeFailureChance: 0.3, readFailureChance: 0 });
      const opened = at.do<DiskFile>((done) => at.host.disk.open('/file', { create: true }, done));
      if (!opened.ok) continue;
      const outcome = at.do<void>((done) => opened.value.write(0, repeatedLetterBytes('a', 1000), done));
      const size = at.ok<number>((done) => opened.value.size(done));
      if (outcome.ok) expect(size).toBe(1000);
      else {
        expect(outcome.failure.kind).toBe('io');
        lengths.add(size);
        failures++;
      }
    }
    expect(failures).toBeGreaterThan(10);
    expect(lengths.size).toBeGreaterThan(5);
  });

  it('data dropped by a failed sync is not restored by a later successful one', () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 300; seed++) {
      const at = diskFixture(seed, { syncFailureChance: 0.3 });
      const file = openTestDiskFile(at, '/file');
      const named = at.do<void>((done) => at.host.disk.syncDirectory('/', done));
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('a', 2000), done));
      const first = at.do<void>((done) => file.sync(done));
      const second = at.do<void>((done) => file.sync(done));
      if (!named.ok || first.ok || !second.ok) continue;
      // The written data stays readable until the power is cut.
      expect(summarizeByteRuns(readTestDiskFile(at, '/file'))).toBe('a');
      powerCycle(at);
      seen.add(summarizeByteRuns(readTestDiskFile(at, '/file')));
    }
    expect(seen).toContain('empty');
    expect(seen).toContain('a');
  });

  it('corruption damages one sector permanently', () => {
    const at = diskFixture(1);
    expect(at.host.corruptDisk()).toBe(false);
    writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 3000), 'both');
    expect(at.host.corruptDisk()).toBe(true);
    const damaged = readTestDiskFile(at, '/file') ?? new Uint8Array(0);
    const wrong = [...damaged.keys()].filter((index) => damaged[index] !== 97);
    expect(damaged.byteLength).toBe(3000);
    expect(wrong.length).toBeGreaterThan(0);
    expect(Math.floor((wrong.at(0) ?? 0) / 512)).toBe(Math.floor((wrong.at(-1) ?? 1e9) / 512));
    powerCycle(at);
    expect(readTestDiskFile(at, '/file')).toEqual(damaged);
  });

  it('a disk can be wiped or restored from an earlier image', () => {
    const at = diskFixture(1);
    writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 100), 'both');
    const image = at.host.diskImage();
    writeTestDiskFile(at, '/file', repeatedLetterBytes('b', 100), 'both');
    writeTestDiskFile(at, '/unsynced', repeatedLetterBytes('c', 100), 'nothing');
    expect(() => at.host.replaceDisk()).toThrow('off');
    at.host.crash('power');
    at.host.replaceDisk();
    at.host.restart();
    expect(at.ok<readonly string[]>((done) => at.host.disk.list('/', done))).toEqual([]);
    for (let round = 0; round < 2; round++) {
      at.host.crash('power');
      at.host.replaceDisk(image);
      at.host.restart();
      expect(summarizeByteRuns(readTestDiskFile(at, '/file'))).toBe('a');
      writeTestDiskFile(at, '/file', repeatedLetterBytes('z', 100), 'both');
    }
  });
});
