import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';

export const currentCheckoutPath = path.resolve(import.meta.dirname, '../../..');

/** The commit of 0.10.0, the oldest release from which an upgrade can roll. */
const releasedCommit = 'e7d612d7';

/** Installs that release below `folder`, and returns its root. `flags` are for `npm ci`. */
export function checkOutRelease(folder: string, flags: readonly string[] = []): string {
  const cwd = path.join(folder, 'released');
  mkdirSync(cwd);
  execFileSync('git', ['archive', '--output', `${cwd}.tar`, releasedCommit], { cwd: currentCheckoutPath });
  execFileSync('tar', ['-xf', `${cwd}.tar`], { cwd });
  execFileSync('npm', ['ci', '--no-audit', '--no-fund', ...flags], { cwd });
  return cwd;
}
