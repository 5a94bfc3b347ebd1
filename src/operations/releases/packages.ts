/** Gives the copy of an older release its packages, as links to installed ones. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';

/** The roots of both releases, which correspond to each other. */
export interface ReleaseRootFolders {
  readonly copy: string;
  readonly current: string;
  /** The folder that was copied, unless the release is a git revision. */
  readonly folder: string | undefined;
  /** The path from a release's root to the folder of its config. */
  readonly projectPath: string;
}

/**
 * Matches the packages whose objects pass between a service and Holdfast, so that both releases must use the
 * same copy.
 */
const sharedPackage = /^(holdfast|zod|kysely|fastify|undici|pg|jose|ws|@bufbuild.*|@connectrpc.*)$/;

export function linkPackagesIntoReleaseCopy(roots: ReleaseRootFolders): void {
  const { copy, current, projectPath } = roots;

  // A workspace that the project imports may have packages of its own.
  const pending = new Set(ancestorFoldersOf(projectPath));
  for (const path of pending) {
    for (const workspace of linkFolder(roots, path)) pending.add(workspace);
  }

  const above = ancestorFoldersOf(dirname(current)).findLast((each) =>
    existsSync(join(each, 'node_modules')),
  );
  if (above !== undefined) link(join(above, 'node_modules'), join(dirname(copy), 'node_modules'));

  // In a clone of Holdfast, `holdfast` resolves to the project itself.
  if (readPackageJsonOrEmpty(copy).name === 'holdfast') {
    rmSync(join(copy, 'src'), { recursive: true, force: true });
    link(join(current, 'src'), join(copy, 'src'));
  }
}

/** Fills one `node_modules`, and returns the paths of the workspaces in it. */
function linkFolder({ copy, current, folder }: ReleaseRootFolders, path: string): string[] {
  const own = folder === undefined ? [] : installedIn(folder, path);
  const packages = new Map([
    ...installedIn(current, path),
    ...own.filter(([name]) => !sharedPackage.test(name)),
  ]);

  const workspaces: string[] = [];
  for (const [name, { target, workspace }] of packages) {
    const isCopied =
      workspace !== undefined && !sharedPackage.test(name) && existsSync(join(copy, workspace));
    link(isCopied ? join(copy, workspace) : target, join(copy, path, 'node_modules', name));
    if (isCopied) workspaces.push(workspace);
  }
  return workspaces;
}

interface Installed {
  readonly target: string;
  /**
   * The package's path in the release, if it is a workspace of the release and not an external dependency.
   */
  readonly workspace: string | undefined;
}

function installedIn(root: string, path: string): [string, Installed][] {
  const modules = join(root, path, 'node_modules');
  const names = (existsSync(modules) ? readdirSync(modules) : [])
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) =>
      name.startsWith('@') ? readdirSync(join(modules, name)).map((each) => `${name}/${each}`) : name,
    )
    .filter((name) => existsSync(join(modules, name)));

  return names.map((name) => {
    const target = realpathSync(join(modules, name));
    const inRoot = relative(root, target);
    const isOutside = inRoot.startsWith('..') || isAbsolute(inRoot);
    const isWorkspace = !isOutside && !inRoot.split(sep).includes('node_modules');
    return [name, { target, workspace: isWorkspace ? inRoot : undefined }];
  });
}

function link(target: string, path: string): void {
  if (existsSync(path)) return;
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path, 'junction');
}

/** Returns every folder on the way to a path: `.`, `a` and `a/b` for `a/b`. */
export function ancestorFoldersOf(path: string): string[] {
  const parent = dirname(path);
  return parent === path || path === '' ? [path || '.'] : [...ancestorFoldersOf(parent), path];
}

interface Manifest {
  readonly name?: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  /** The packages of a lock file, keyed by path. */
  readonly packages?: Readonly<Record<string, { readonly version?: string }>>;
}

/** A file that is missing or malformed counts as empty. */
export function readPackageJsonOrEmpty(folder: string, name = 'package.json'): Manifest {
  try {
    return JSON.parse(readFileSync(join(folder, name), 'utf8').trimStart()) ?? {};
  } catch {
    return {};
  }
}
