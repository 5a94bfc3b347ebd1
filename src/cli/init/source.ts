import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { holdfastPackageFolder, type ProjectFiles } from './project.ts';

const archive = 'vendor/holdfast.tgz';

/**
 * Returns the dependency specifier for Holdfast in a new project, and adds the files that it needs to
 * `files`. It is never a version number, because the npm package named holdfast is unrelated. A copy of
 * Holdfast inside the project installs with every package manager, and inside an image build. If Holdfast
 * runs from a git checkout, the checkout is linked instead.
 */
export function addHoldfastDependency(files: ProjectFiles): string {
  if (!holdfastPackageFolder.includes(`${sep}node_modules${sep}`))
    return `file:${resolve(holdfastPackageFolder)}`;
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-init-'));
  try {
    // The files are copied first, because tar would store pnpm's hard links as links, which npm does not
    // unpack.
    const filter = (path: string): boolean => path !== join(holdfastPackageFolder, 'node_modules');
    cpSync(holdfastPackageFolder, join(folder, 'package'), { recursive: true, dereference: true, filter });
    execFileSync('tar', ['-czf', 'package.tgz', 'package'], { cwd: folder });
    files.set(archive, readFileSync(join(folder, 'package.tgz')));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return `file:${archive}`;
}
