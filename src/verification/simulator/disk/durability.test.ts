import { describe, expect, it } from 'vitest';
import type { DiskFile, DiskLock, DiskOutcome } from '../../../foundation/host/index.ts';
import { type DiskFixture, diskFixture } from './testing/stage.ts';

const open = ({ host, ok }: DiskFixture, path: string): DiskFile =>
  ok<DiskFile>((done) => host.disk.open(path, { create: true }, done));

function write(at: DiskFixture, path: string, bytes: Uint8Array, sync: 'nothing' | 'file' | 'both'): void {
  const file = open(at, path);
  at.ok<void>((done) => file.write(0, bytes, done));
  if (sync !== 'nothing') at.ok<void>((done) => file.sync(done));
  if (sync === 'both') at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
}

/** Returns the contents of a file, or undefined if it does not exist. */
function read(at: DiskFixture, path: string): Uint8Array | undefined {
  const opened = at.do<DiskFile>((done) => at.host.disk.open(path, { create: false }, done));
  return opened.ok ? at.ok<Uint8Array>((done) => opened.value.read(0, 1e6, done)) : undefined;
}

function powerCycle({ host }: DiskFixture): void {
  host.crash('power');
  host.restart();
}

/** Runs the scenario with many seeds, and counts each distinct outcome. */
function outcomes(play: (at: DiskFixture) => string): Map<string, number> {
  const seen = new Map<string, number>();
  for (let seed = 1; seed <= 200; seed++) {
    const outcome = play(diskFixture(seed));
    seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
  }
  return seen;
}

const letters = (letter: string, count: number): Uint8Array =>
  new Uint8Array(count).fill(letter.charCodeAt(0));

/** Summarises the bytes with one character per run of equal bytes, such as `a0b`. */
function runs(bytes: Uint8Array | undefined): string {
  if (bytes === undefined) return 'missing';
  let text = '';
  for (const byte of bytes) {
    const character = byte === 0 ? '0' : String.fromCharCode(byte);
    if (text.at(-1) !== character) text += character;
  }
  return text === '' ? 'empty' : text;
}

describe('a power cut', () => {
  it('a power cut keeps a file whose data and directory entry were synced', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 5000), 'both');
      powerCycle(at);
      return `${runs(read(at, '/file'))} ${read(at, '/file')?.byteLength}`;
    });
    expect([...seen.keys()]).toEqual(['a 5000']);
  });

  it('a power cut may lose a synced file whose directory was not synced', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 100), 'file');
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a', 'missing']);
  });

  it('a power cut keeps all, none or torn parts of an unsynced write', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 4096), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(0, letters('b', 4096), done));
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect(seen.get('a')).toBeGreaterThan(20);
    expect(seen.get('b')).toBeGreaterThan(20);
    expect([...seen.keys()].filter((each) => each.length > 1).length).toBeGreaterThan(5);
  });

  it('a power cut occasionally tears a write within a sector', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 512), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(0, letters('b', 512), done));
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a', 'b', 'ba']);
    expect(seen.get('ba')).toBeLessThan(30);
  });

  it('a power cut may keep a later unsynced write and lose an earlier one', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('-', 2), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(0, letters('a', 1), done));
      at.ok<void>((done) => file.write(1, letters('b', 1), done));
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['-', '-b', 'a-', 'ab']);
  });

  it('a power cut may leave zeros where the file length was persisted but the data was not', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 100), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(100, letters('b', 5000), done));
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].some((each) => each.includes('0'))).toBe(true);
    expect([...seen.keys()].every((each) => each.startsWith('a'))).toBe(true);
  });

  it('a power cut may lose a write that had not completed when a sync began', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('-', 2), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(0, letters('a', 1), done));
      let synced = false;
      file.sync(() => {
        synced = true;
      });
      file.write(1, letters('b', 1), () => {});
      at.simulation.runUntil(() => synced, 1000);
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['a-', 'ab']);
  });

  it('a power cut may or may not apply a write that is in flight', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('-', 1), 'both');
      const file = open(at, '/file');
      file.write(0, letters('a', 1), () => expect.unreachable());
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()].sort()).toEqual(['-', 'a']);
  });
});

describe('a write-through write', () => {
  const openThrough = ({ host, ok }: DiskFixture, path: string): DiskFile =>
    ok<DiskFile>((done) => host.disk.open(path, { create: true, writeThrough: true }, done));

  it('a write-through write survives a power cut intact once it has completed', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 5000), 'both');
      const file = openThrough(at, '/file');
      at.ok<void>((done) => file.write(4000, letters('b', 5000), done));
      powerCycle(at);
      return `${runs(read(at, '/file'))} ${read(at, '/file')?.byteLength}`;
    });
    expect([...seen.keys()]).toEqual(['ab 9000']);
  });

  it('a write-through write does not make other unsynced writes durable', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('-', 4), 'both');
      const file = open(at, '/file');
      at.ok<void>((done) => file.write(0, letters('a', 2), done));
      at.ok<void>((done) => openThrough(at, '/file').write(1, letters('b', 2), done));
      at.ok<void>((done) => file.write(3, letters('c', 1), done));
      powerCycle(at);
      return runs(read(at, '/file'));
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
      const written = at.do<void>((done) => opened.value.write(0, letters('a', 600), done));
      if (written.ok || runs(read(at, '/file')) !== 'a') continue;
      at.ok<void>((done) => opened.value.sync(done));
      powerCycle(at);
      seen.add(runs(read(at, '/file')));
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
      if (!at.do<void>((done) => plain.write(0, letters('a', 4), done)).ok) continue;
      if (at.do<void>((done) => through.write(1, letters('b', 2), done)).ok) continue;
      at.ok<void>((done) => plain.sync(done));
      powerCycle(at);
      seen.add(runs(read(at, '/file')));
    }
    expect([...seen].sort()).toEqual(['a', 'aba']);
  });

  it('a write-through write can be torn by a power cut while it is in flight', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 4096), 'both');
      openThrough(at, '/file').write(0, letters('b', 4096), () => expect.unreachable());
      powerCycle(at);
      return runs(read(at, '/file'));
    });
    expect(seen.get('a')).toBeGreaterThan(20);
    expect([...seen.keys()].filter((each) => each.length > 1).length).toBeGreaterThan(5);
  });
});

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
    const seen = outcomes((at) => {
      write(at, '/file', letters('-', 1), 'both');
      const file = open(at, '/file');
      at.ok<DiskLock>((done) => at.host.disk.lock('/lock', done));
      file.write(0, letters('a', 1), () => expect.unreachable());
      at.host.crash('process');
      at.host.restart();
      at.ok<DiskLock>((done) => at.host.disk.lock('/lock', done));
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()]).toEqual(['a']);
  });
});

describe('a rename', () => {
  it('a rename leaves the old file or the new one after a power cut', () => {
    const seen = outcomes((at) => {
      write(at, '/current', letters('a', 1000), 'both');
      write(at, '/new', letters('b', 2000), 'both');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      powerCycle(at);
      return `${runs(read(at, '/current'))} ${runs(read(at, '/new'))}`;
    });
    expect([...seen.keys()].sort()).toEqual(['a b', 'b missing']);
  });

  it('a rename is durable once the folder is synced', () => {
    const seen = outcomes((at) => {
      write(at, '/current', letters('a', 1000), 'both');
      write(at, '/new', letters('b', 2000), 'both');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
      powerCycle(at);
      return `${runs(read(at, '/current'))} ${runs(read(at, '/new'))}`;
    });
    expect([...seen.keys()]).toEqual(['b missing']);
  });

  it('a rename may install an empty file if the new contents were never synced', () => {
    const seen = outcomes((at) => {
      write(at, '/current', letters('a', 1000), 'both');
      write(at, '/new', letters('b', 2000), 'nothing');
      at.ok<void>((done) => at.host.disk.rename('/new', '/current', done));
      at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
      powerCycle(at);
      return runs(read(at, '/current'));
    });
    expect(seen.get('empty')).toBeGreaterThan(20);
    expect([...seen.keys()].some((each) => each.includes('a'))).toBe(false);
  });

  it('a rename never loses a file that it moves between two folders', () => {
    const seen = outcomes((at) => {
      const { disk } = at.host;
      for (const folder of ['/left', '/right']) at.ok<void>((done) => disk.makeDirectory(folder, done));
      write(at, '/left/file', letters('a', 10), 'both');
      for (const folder of ['/', '/left']) at.ok<void>((done) => disk.syncDirectory(folder, done));
      at.ok<void>((done) => disk.rename('/left/file', '/right/file', done));
      at.ok<void>((done) => disk.syncDirectory('/right', done));
      powerCycle(at);
      return `${runs(read(at, '/left/file'))} ${runs(read(at, '/right/file'))}`;
    });
    expect([...seen.keys()].sort()).toEqual(['a a', 'missing a']);
  });
});

describe('a process crash without a power cut', () => {
  it('a process crash keeps unsynced writes', () => {
    const seen = outcomes((at) => {
      write(at, '/file', letters('a', 5000), 'nothing');
      at.host.crash('process');
      at.host.restart();
      return runs(read(at, '/file'));
    });
    expect([...seen.keys()]).toEqual(['a']);
  });

  it('a process crash lets a write in flight complete', () => {
    const at = diskFixture(1);
    const file = open(at, '/file');
    file.write(0, letters('a', 10), () => expect.unreachable());
    at.host.crash('process');
    at.simulation.runFor(100);
    at.host.restart();
    expect(runs(read(at, '/file'))).toBe('a');
  });
});

describe('disk faults', () => {
  it('a full disk rejects growth and new files, but allows overwrites and reads', () => {
    const at = diskFixture(1);
    write(at, '/file', letters('a', 100), 'both');
    const file = open(at, '/file');
    at.host.setDiskFull(true);
    expect(at.do<void>((done) => file.write(50, letters('b', 100), done))).toMatchObject({
      failure: { kind: 'full' },
    });
    expect(at.do((done) => at.host.disk.open('/new', { create: true }, done))).toMatchObject({
      failure: { kind: 'full' },
    });
    expect(read(at, '/file')?.byteLength).toBe(100);
    at.ok<void>((done) => file.write(0, letters('c', 10), done));
    at.ok<void>((done) => file.sync(done));
    at.host.setDiskFull(false);
    at.ok<void>((done) => file.write(50, letters('b', 100), done));
    expect(runs(read(at, '/file'))).toBe('cab');
  });

  it('an injected disk fault fails and delays operations', () => {
    const at = diskFixture(1);
    write(at, '/file', letters('a', 100), 'both');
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
      const outcome = at.do<void>((done) => opened.value.write(0, letters('a', 1000), done));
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
      const file = open(at, '/file');
      const named = at.do<void>((done) => at.host.disk.syncDirectory('/', done));
      at.ok<void>((done) => file.write(0, letters('a', 2000), done));
      const first = at.do<void>((done) => file.sync(done));
      const second = at.do<void>((done) => file.sync(done));
      if (!named.ok || first.ok || !second.ok) continue;
      // Readers see it until the power is cut.
      expect(runs(read(at, '/file'))).toBe('a');
      powerCycle(at);
      seen.add(runs(read(at, '/file')));
    }
    expect(seen).toContain('empty');
    expect(seen).toContain('a');
  });

  it('corruption damages one sector permanently', () => {
    const at = diskFixture(1);
    expect(at.host.corruptDisk()).toBe(false);
    write(at, '/file', letters('a', 3000), 'both');
    expect(at.host.corruptDisk()).toBe(true);
    const damaged = read(at, '/file') ?? new Uint8Array(0);
    const wrong = [...damaged.keys()].filter((index) => damaged[index] !== 97);
    expect(damaged.byteLength).toBe(3000);
    expect(wrong.length).toBeGreaterThan(0);
    expect(Math.floor((wrong.at(0) ?? 0) / 512)).toBe(Math.floor((wrong.at(-1) ?? 1e9) / 512));
    powerCycle(at);
    expect(read(at, '/file')).toEqual(damaged);
  });

  it('a disk can be wiped or restored from an earlier image', () => {
    const at = diskFixture(1);
    write(at, '/file', letters('a', 100), 'both');
    const image = at.host.diskImage();
    write(at, '/file', letters('b', 100), 'both');
    write(at, '/unsynced', letters('c', 100), 'nothing');
    expect(() => at.host.replaceDisk()).toThrow('off');
    at.host.crash('power');
    at.host.replaceDisk();
    at.host.restart();
    expect(at.ok<readonly string[]>((done) => at.host.disk.list('/', done))).toEqual([]);
    for (let round = 0; round < 2; round++) {
      at.host.crash('power');
      at.host.replaceDisk(image);
      at.host.restart();
      expect(runs(read(at, '/file'))).toBe('a');
      write(at, '/file', letters('z', 100), 'both');
    }
  });
});
