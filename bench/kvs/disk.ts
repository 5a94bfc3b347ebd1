import { execFileSync } from 'node:child_process';
import {
  closeSync,
  fdatasyncSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  writeSync,
} from 'node:fs';
import path from 'node:path';
import { median } from '../measure/rounds.ts';

const root = path.resolve(import.meta.dirname, '../..');
const syncs = 300;
const recordBytes = 256;
const blockBytes = 512;

/** Creates a temporary folder on the same disk as the data of `holdfast up`. */
export function createBenchDataFolder(): string {
  const parent = path.join(root, '.holdfast');
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(path.join(parent, 'bench-kvs-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  if (fileSystemOf(folder).startsWith('tmpfs'))
    throw new Error(
      `${parent} is in memory (tmpfs): what is written there is on no disk. Move the checkout.`,
    );
  return folder;
}

/** Describes a folder's file system, such as `ext4 on /dev/sda1`. */
export function fileSystemOf(folder: string): string {
  const text = execFileSync('df', ['--output=fstype,source', folder], { encoding: 'utf8' });
  const [type, source] = (text.trim().split('\n').at(-1) ?? '').split(/\s+/);
  return `${type} on ${source}`;
}

/** Returns the median time of sequential small appends with fdatasync, in microseconds. */
export function measureFsyncLatencyUs(folder: string): number {
  const file = openSync(path.join(folder, 'sync'), 'w');
  const record = Buffer.alloc(recordBytes, 'x');
  const tookUs: number[] = [];
  for (let sync = 0; sync < syncs; sync++) {
    const fromMs = performance.now();
    writeSync(file, record);
    fdatasyncSync(file);
    tookUs.push((performance.now() - fromMs) * 1_000);
  }
  closeSync(file);
  return median(tookUs);
}

/** Returns the disk space allocated to a folder's contents. Files deleted meanwhile count as 0. */
export function diskBytesOf(folder: string): number {
  let bytes = 0;
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const stats = lstatSync(path.join(folder, name), { throwIfNoEntry: false });
    bytes += (stats?.blocks ?? 0) * blockBytes;
  }
  return bytes;
}
