import { describe, expect, it } from 'vitest';
import type { DiskFile } from '../../../foundation/host/index.ts';
import {
  countOutcomesAcrossSeeds,
  openTestDiskFile,
  powerCycle,
  readTestDiskFile,
  repeatedLetterBytes,
  summarizeByteRuns,
  writeTestDiskFile,
} from './testing/files.ts';
import { type DiskFixture, diskFixture } from './testing/stage.ts';

describe('a power cut', () => {
  it('a power cut keeps a file whose data and directory entry were synced', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 5000), 'both');
      powerCycle(at);
      const bytes = readTestDiskFile(at, '/file');
      return `${summarizeByteRuns(bytes)} ${bytes?.byteLength}`;
    });
    expect([...seen.keys()]).toEqual(['a 5000']);
  });

  it('a power cut may lose a synced file whose directory was not synced', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 100), 'file');
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a', 'missing']);
  });

  it('a power cut keeps all, none or torn parts of an unsynced write', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 4096), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('b', 4096), done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect(seen.get('a')).toBeGreaterThan(20);
    expect(seen.get('b')).toBeGreaterThan(20);
    expect([...seen.keys()].filter((each) => each.length > 1).length).toBeGreaterThan(5);
  });

  it('a power cut occasionally tears a write within a sector', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 512), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('b', 512), done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a', 'b', 'ba']);
    expect(seen.get('ba')).toBeLessThan(30);
  });

  it('a power cut may keep a later unsynced write and lose an earlier one', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('-', 2), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('a', 1), done));
      at.ok<void>((done) => file.write(1, repeatedLetterBytes('b', 1), done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['-', '-b', 'a-', 'ab']);
  });

  it('a power cut may leave zeros where the file length was persisted but the data was not', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 100), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(100, repeatedLetterBytes('b', 5000), done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].some((each) => each.includes('0'))).toBe(true);
    expect([...seen.keys()].every((each) => each.startsWith('a'))).toBe(true);
  });

  it('a power cut may lose a write that had not completed when a sync began', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('-', 2), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('a', 1), done));
      let synced = false;
      file.sync(() => {
        synced = true;
      });
      file.write(1, repeatedLetterBytes('b', 1), () => {});
      at.simulation.runUntil(() => synced, 1000);
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a-', 'ab']);
  });

  it('a power cut may or may not apply a write that is in flight', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('-', 1), 'both');
      const file = openTestDiskFile(at, '/file');
      file.write(0, repeatedLetterBytes('a', 1), () => expect.unreachable());
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['-', 'a']);
  });
});

describe('a write-through write', () => {
  const openThrough = ({ host, ok }: DiskFixture, path: string): DiskFile =>
    ok<DiskFile>((done) => host.disk.open(path, { create: true, writeThrough: true }, done));

  it('a write-through write survives a power cut intact once it has completed', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 5000), 'both');
      const file = openThrough(at, '/file');
      at.ok<void>((done) => file.write(4000, repeatedLetterBytes('b', 5000), done));
      powerCycle(at);
      const bytes = readTestDiskFile(at, '/file');
      return `${summarizeByteRuns(bytes)} ${bytes?.byteLength}`;
    });
    expect([...seen.keys()]).toEqual(['ab 9000']);
  });

  it('a write-through write does not make other unsynced writes durable', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('-', 4), 'both');
      const file = openTestDiskFile(at, '/file');
      at.ok<void>((done) => file.write(0, repeatedLetterBytes('a', 2), done));
      at.ok<void>((done) => openThrough(at, '/file').write(1, repeatedLetterBytes('b', 2), done));
      at.ok<void>((done) => file.write(3, repeatedLetterBytes('c', 1), done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['-b-', '-bc', 'ab-', 'abc']);
  });

  it('a write-through write may be readable after it fails, and still be lost in a power cut', () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 300; seed++) {
      const at = diskFixture(seed, { writeFailureChance: 0.3 });
      const opened = at.do<DiskFile>((done) =>
        at.host.disk.open('/file', { create: true, writeThrough: true }, done),
      );
      const named = at.do<void>((done) => at.host.disk.syncDirectory('/', done));
      if (!opened.ok || !named.ok) continue;
      const written = at.do<void>((done) => opened.value.write(0, repeatedLetterBytes('a', 600), done));
      if (written.ok || summarizeByteRuns(readTestDiskFile(at, '/file')) !== 'a') continue;
      at.ok<void>((done) => opened.value.sync(done));
      powerCycle(at);
      seen.add(summarizeByteRuns(readTestDiskFile(at, '/file')));
    }
    expect(seen).toContain('empty');
    expect(seen).toContain('a');
  });

  it('a write-through write does not keep a later sync from persisting other writes when it fails', () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 300; seed++) {
      const at = diskFixture(seed, { writeFailureChance: 0.3 });
      const opened = [false, true].map((writeThrough) =>
        at.do<DiskFile>((done) => at.host.disk.open('/file', { create: true, writeThrough }, done)),
      );
      const [plain, through] = opened.flatMap((each) => (each.ok ? [each.value] : []));
      const named = at.do<void>((done) => at.host.disk.syncDirectory('/', done));
      if (plain === undefined || through === undefined || !named.ok) continue;
      if (!at.do<void>((done) => plain.write(0, repeatedLetterBytes('a', 4), done)).ok) continue;
      if (at.do<void>((done) => through.write(1, repeatedLetterBytes('b', 2), done)).ok) continue;
      at.ok<void>((done) => plain.sync(done));
      powerCycle(at);
      seen.add(summarizeByteRuns(readTestDiskFile(at, '/file')));
    }
    expect([...seen].sort()).toEqual(['a', 'aba']);
  });

  it('a write-through write can be torn by a power cut while it is in flight', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 4096), 'both');
      openThrough(at, '/file').write(0, repeatedLetterBytes('b', 4096), () => expect.unreachable());
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect(seen.get('a')).toBeGreaterThan(20);
    expect([...seen.keys()].filter((each) => each.length > 1).length).toBeGreaterThan(5);
  });
});

describe('a rename', () => {
  it('a rename leaves the old file or the new one after a power cut', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/current', repeatedLetterBytes('a', 1000), 'both');
      writeTestDiskFile(at, '/new', repeatedLetterBytes('b', 2000), 'both');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      powerCycle(at);
      return ['/current', '/new'].map((path) => summarizeByteRuns(readTestDiskFile(at, path))).join(' ');
    });
    expect([...seen.keys()].sort()).toEqual(['a b', 'b missing']);
  });

  it('a rename is durable once the folder is synced', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/current', repeatedLetterBytes('a', 1000), 'both');
      writeTestDiskFile(at, '/new', repeatedLetterBytes('b', 2000), 'both');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
      powerCycle(at);
      return ['/current', '/new'].map((path) => summarizeByteRuns(readTestDiskFile(at, path))).join(' ');
    });
    expect([...seen.keys()]).toEqual(['b missing']);
  });

  it('a rename may install an empty file if the new contents were never synced', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/current', repeatedLetterBytes('a', 1000), 'both');
      writeTestDiskFile(at, '/new', repeatedLetterBytes('b', 2000), 'nothing');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
      powerCycle(at);
      return summarizeByteRuns(readTestDiskFile(at, '/current'));
    });
    expect(seen.get('empty')).toBeGreaterThan(20);
    expect([...seen.keys()].some((each) => each.includes('a'))).toBe(false);
  });

  it('a rename never loses a file that it moves between two folders', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      const { disk } = at.host;
      for (const folder of ['/left', '/right']) at.ok<void>((done) => disk.makeDirectory(folder, done));
      writeTestDiskFile(at, '/left/file', repeatedLetterBytes('a', 10), 'both');
      for (const folder of ['/', '/left']) at.ok<void>((done) => disk.syncDirectory(folder, done));
      at.ok<void>((done) => disk.rename('/left/file', '/right/file', done));
      at.ok<void>((done) => disk.syncDirectory('/right', done));
      powerCycle(at);
      return ['/left/file', '/right/file']
        .map((path) => summarizeByteRuns(readTestDiskFile(at, path)))
        .join(' ');
    });
    expect([...seen.keys()].sort()).toEqual(['a a', 'missing a']);
  });
});

describe('a process crash without a power cut', () => {
  it('a process crash keeps unsynced writes', () => {
    const seen = countOutcomesAcrossSeeds((at) => {
      writeTestDiskFile(at, '/file', repeatedLetterBytes('a', 5000), 'nothing');
      at.host.crash('process');
      at.host.restart();
      return summarizeByteRuns(readTestDiskFile(at, '/file'));
    });
    expect([...seen.keys()]).toEqual(['a']);
  });

  it('a process crash lets a write in flight complete', () => {
    const at = diskFixture(1);
    const file = openTestDiskFile(at, '/file');
    file.write(0, repeatedLetterBytes('a', 10), () => expect.unreachable());
    at.host.crash('process');
    at.simulation.runFor(100);
    at.host.restart();
    expect(summarizeByteRuns(readTestDiskFile(at, '/file'))).toBe('a');
  });
});
