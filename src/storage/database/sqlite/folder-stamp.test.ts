import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { limits } from '../limits.ts';
import { FolderStamp } from './folder-stamp.ts';

function stage() {
  const parent = mkdtempSync(join(tmpdir(), 'holdfast-stamp-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, 'data');
  mkdirSync(folder);

  let nowMs = 0;
  const stamp = new FolderStamp(folder, { nowMs: () => nowMs });
  const settle = (check) => {
    stamp.checkIfChanged(check);
    nowMs += limits.fileTimeResolutionMs + 1;
    stamp.checkIfChanged(check);
  };
  return { folder, stamp, settle };
}

it('runs every check while a further change could still get the same time', () => {
  const { stamp } = stage();
  stamp.checkIfChanged(() => undefined);
  stamp.checkIfChanged(() => undefined);
  expect(stamp.checkIfChanged(() => 'gone')).toBe('gone');
});

it('skips the check while the folder stays as it was confirmed', () => {
  const { stamp, settle } = stage();
  settle(() => undefined);

  const check = vi.fn();
  stamp.checkIfChanged(check);
  expect(check).not.toHaveBeenCalled();
});

it('keeps reporting a problem in a folder that does not change any more', () => {
  const { stamp, settle } = stage();
  settle(() => 'gone');
  expect(stamp.checkIfChanged(() => 'gone')).toBe('gone');
});

it('checks again when another folder takes the place of the confirmed one', () => {
  const { folder, stamp, settle } = stage();
  settle(() => undefined);

  renameSync(folder, `${folder}-old`);
  mkdirSync(folder);
  writeFileSync(join(folder, 'a'), '');
  expect(stamp.checkIfChanged(() => 'gone')).toBe('gone');
});
