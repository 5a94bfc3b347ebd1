import type { DiskFile } from '../../../../foundation/host/index.ts';
import { type DiskFixture, diskFixture } from './stage.ts';

export const openTestDiskFile = ({ host, ok }: DiskFixture, path: string): DiskFile =>
  ok<DiskFile>((done) => host.disk.open(path, { create: true }, done));

export function writeTestDiskFile(
  at: DiskFixture,
  path: string,
  bytes: Uint8Array,
  sync: 'nothing' | 'file' | 'both',
): void {
  const file = openTestDiskFile(at, path);
  at.ok<void>((done) => file.write(0, bytes, done));
  if (sync !== 'nothing') at.ok<void>((done) => file.sync(done));
  if (sync === 'both') at.ok<void>((done) => at.host.disk.syncDirectory('/', done));
}

/** Returns the contents of a file, or undefined if it does not exist. */
export function readTestDiskFile(at: DiskFixture, path: string): Uint8Array | undefined {
  const opened = at.do<DiskFile>((done) => at.host.disk.open(path, { create: false }, done));
  return opened.ok ? at.ok<Uint8Array>((done) => opened.value.read(0, 1e6, done)) : undefined;
}

export function powerCycle({ host }: DiskFixture): void {
  host.crash('power');
  host.restart();
}

/** Runs the scenario with many seeds, and counts each distinct outcome. */
export function countOutcomesAcrossSeeds(play: (at: DiskFixture) => string): Map<string, number> {
  const seen = new Map<string, number>();
  for (let seed = 1; seed <= 200; seed++) {
    const outcome = play(diskFixture(seed));
    seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
  }
  return seen;
}

export const repeatedLetterBytes = (letter: string, count: number): Uint8Array =>
  new Uint8Array(count).fill(letter.charCodeAt(0));

/** Summarises the bytes with one character per run of equal bytes, such as `a0b`. */
export function summarizeByteRuns(bytes: Uint8Array | undefined): string {
  if (bytes === undefined) return 'missing';
  let text = '';
  for (const byte of bytes) {
    const character = byte === 0 ? '0' : String.fromCharCode(byte);
    if (text.at(-1) !== character) text += character;
  }
  return text === '' ? 'empty' : text;
}
