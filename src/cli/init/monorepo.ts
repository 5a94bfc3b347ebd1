import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { parse } from 'yaml';

/** The pnpm or npm workspace that a project belongs to. */
export interface Monorepo {
  readonly root: string;
  /** The project's folder within `root`, with forward slashes. */
  readonly project: string;
  /** The folders of all its packages. */
  readonly packages: readonly string[];
}

export interface PackageManifest {
  readonly name?: string;
  readonly packageManager?: string;
  readonly workspaces?: readonly string[] | { readonly packages?: readonly string[] };
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const lockFiles = ['package-lock.json', 'pnpm-lock.yaml'];

/** Returns the workspace that contains the project, or undefined for a standalone project. */
export function monorepoOf(home: string): Monorepo | undefined {
  for (let root = home; ; root = dirname(root)) {
    const patterns = packagePatterns(root).map((each) =>
      each.replace(/^(!?)\.\//, '$1').replace(/\/$/, ''),
    );
    const included = patterns.filter((each) => !each.startsWith('!'));
    const exclude = patterns.filter((each) => each.startsWith('!')).map((each) => each.slice(1));
    const project = relative(root, home).replaceAll(sep, '/') || '.';

    if (included.length > 0) {
      const manifests = included.map((each) => `${each}/package.json`);
      const found = globSync(manifests, { cwd: root, exclude: [...exclude, '**/node_modules/**'] });
      const packages = found.map((file) => dirname(join(root, file)));
      const isMember = root === home || packages.includes(home);
      return isMember ? { root, project, packages } : undefined;
    }
    const installsOnItsOwn = lockFiles.some((name) => existsSync(join(root, name)));
    if (installsOnItsOwn || dirname(root) === root) return undefined;
  }
}

export function readPackageManifest(folder: string): PackageManifest {
  const file = join(folder, 'package.json');
  return existsSync(file) ? JSON.parse(new TextDecoder().decode(readFileSync(file))) : {};
}

function packagePatterns(folder: string): readonly string[] {
  const pnpmFile = join(folder, 'pnpm-workspace.yaml');
  if (existsSync(pnpmFile)) return parse(readFileSync(pnpmFile, 'utf8'))?.packages ?? [];

  const { workspaces = [] } = readPackageManifest(folder);
  return Array.isArray(workspaces) ? workspaces : (Object(workspaces).packages ?? []);
}
