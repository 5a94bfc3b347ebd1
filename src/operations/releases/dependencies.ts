import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { limits } from './limits.ts';
import { ancestorFoldersOf, type ReleaseRootFolders, readPackageJsonOrEmpty } from './packages.ts';

/** Returns a warning if the old release needs a package that the new one lacks or has in another version. */
export function describeChangedDependencies(roots: ReleaseRootFolders): string | undefined {
  const { copy, current, folder, projectPath } = roots;
  const before = dependenciesOf(copy, projectPath);
  const after = dependenciesOf(current, projectPath);

  const changes = [...before].flatMap(([name, { range, locked }]) => {
    const now = after.get(name);
    if (now === undefined) return `${name} ${range} is removed`;
    if (locked && now.locked && locked !== now.locked) return `${name} ${locked} becomes ${now.locked}`;
    return range === now.range ? [] : `${name} ${range} becomes ${now.range}`;
  });
  if (changes.length === 0) return undefined;

  const listed = changes.slice(0, limits.dependenciesListedMax);
  if (changes.length > listed.length) listed.push(`and ${changes.length - listed.length} more`);
  const hasOwnPackages = folder !== undefined && existsSync(join(folder, 'node_modules'));
  const consequence = hasOwnPackages
    ? 'The old one uses those of its folder, except Holdfast and the packages that it shares, such as zod.'
    : 'Both use the installed ones. To give the old one its own, install it in a folder and name that.';
  return `The releases need different dependencies: ${listed.join(', ')}. ${consequence}`;
}

interface Dependency {
  readonly range: string;
  /** The version in npm's lock file. */
  readonly locked: string | undefined;
}

function dependenciesOf(root: string, projectPath: string): Map<string, Dependency> {
  const folders = ancestorFoldersOf(projectPath).map((path) => join(root, path));
  const locks = folders.map((folder) => readPackageJsonOrEmpty(folder, 'package-lock.json').packages);
  const lock = locks.findLast((packages) => packages !== undefined);

  const ranges = folders.flatMap((folder) =>
    Object.entries(readPackageJsonOrEmpty(folder).dependencies ?? {}),
  );
  return new Map(
    ranges.map(([name, range]) => [name, { range, locked: lock?.[`node_modules/${name}`]?.version }]),
  );
}
