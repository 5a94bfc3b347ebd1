import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** A small in-memory file system that can really fill up. Mounting it needs root. */
export class SmallDisk {
  readonly folder = mkdtempSync(path.join(tmpdir(), 'holdfast-disk-'));

  constructor(mebibytes: number) {
    this.#mount(`size=${mebibytes}m`);
  }

  /** Resizes the file system and keeps its contents. */
  resize(mebibytes: number): void {
    this.#mount(`remount,size=${mebibytes}m`);
  }

  /** Resizes the file system so that this much space is free. */
  leaveFree(mebibytes: number): void {
    const { blocks, bfree, bsize } = statfsSync(this.folder);
    this.resize(Math.ceil(((blocks - bfree) * bsize) / 2 ** 20) + mebibytes);
  }

  remove(): void {
    execFileSync('umount', ['--lazy', this.folder]);
    rmSync(this.folder, { recursive: true });
  }

  #mount(options: string): void {
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', this.folder]);
  }
}

/** Whether this process has the privileges to mount a file system. */
export const mayMount = process.platform === 'linux' && process.getuid?.() === 0;
