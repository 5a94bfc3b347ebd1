import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';

export const currentCheckoutPath = path.resolve(import.meta.dirname, '../../..');

/** Installs an earlier commit of Holdfast below `folder`, and returns its root. `flags` are for `npm ci`. */
export function checkOutRelease(commit: string, folder: string, flags: readonly string[] = []): string {
  const cwd = path.join(folder, 'released');
  mkdirSync(cwd);
  execFileSync('git', ['archive', '--output', `${cwd}.tar`, commit], { cwd: currentCheckoutPath });
  execFileSync('tar', ['-xf', `${cwd}.tar`], { cwd });
  execFileSync('npm', ['ci', '--no-audit', '--no-fund', ...flags], { cwd });
  return cwd;
}
