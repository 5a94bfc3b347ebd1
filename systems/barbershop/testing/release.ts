import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';

export const currentCheckoutPath = path.resolve(import.meta.dirname, '../../..');

/** The commits of the releases from which an upgrade can roll. */
export const rollableReleases = { '0.11.0': '9c18a545', '0.12.0': '94406a21' } as const;

const releasedCommit = rollableReleases['0.12.0'];

/** Installs the previous release below `folder`, and returns its root. `flags` are for `npm ci`. */
export function checkOutRelease(folder: string, flags: readonly string[] = []): string {
  const cwd = path.join(folder, 'released');
  mkdirSync(cwd);
  execFileSync('git', ['archive', '--output', `${cwd}.tar`, releasedCommit], { cwd: currentCheckoutPath });
  execFileSync('tar', ['-xf', `${cwd}.tar`], { cwd });
  execFileSync('npm', ['ci', '--no-audit', '--no-fund', ...flags], { cwd });
  return cwd;
}
