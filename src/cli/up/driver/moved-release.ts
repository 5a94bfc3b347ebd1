// Node resolves links once, when it loads a file. So `up` starts its processes from the folders to which the
// links led when it started, even after pnpm or a deployment has pointed a link at another release.

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { jsonOrUndefined } from '../../../foundation/std/index.ts';

export interface ResolvedPath {
  readonly path: string;
  /** Where the path led when `up` started. */
  readonly target: string;
}

const remedy = 'The processes still run the former release: restart holdfast up.';

/** Resolves the paths by which this process has found its project and Holdfast. */
export function resolveStartPaths(configFile: string): ResolvedPath[] {
  // The shell's PWD keeps the links of the working folder. A program that changes the folder leaves it stale.
  const { PWD = '' } = process.env;
  const workingFolder = targetOf(PWD) === process.cwd() ? PWD : undefined;

  const paths = [workingFolder, configFile, installedPackageOf(dirname(configFile)), process.argv[1]];
  return paths.flatMap((path) => {
    const target = path && targetOf(path);
    return path && target ? [{ path, target }] : [];
  });
}

/** Returns undefined if each of the paths still leads to its target, or to nothing. */
export function whyReleaseHasMoved(startPaths: readonly ResolvedPath[]): string | undefined {
  for (const { path, target } of startPaths) {
    const now = targetOf(path) ?? target;
    if (now !== target) return `${path} now leads to ${now}, not to ${target}. ${remedy}`;
  }
  return undefined;
}

/**
 * Finds a moved link that `up` has never seen, because it was started in the link's target. The command then
 * runs in another copy of the project: a folder with a config and a package of the same names.
 */
export function whyCommandHasOtherRelease(ownConfig: string, runningConfig: string): string | undefined {
  const own = targetOf(ownConfig) ?? ownConfig;
  const running = targetOf(runningConfig) ?? runningConfig;
  if (own === running) return undefined;

  const isSameProject =
    basename(own) === basename(running) && packageNameOf(own) === packageNameOf(running);
  if (!isSameProject) return undefined;
  return `holdfast up was started in ${dirname(running)}, not in ${dirname(own)}. ${remedy}`;
}

function installedPackageOf(folder: string): string | undefined {
  const path = join(folder, 'node_modules', 'holdfast');
  if (existsSync(path)) return path;
  return dirname(folder) === folder ? undefined : installedPackageOf(dirname(folder));
}

function packageNameOf(configFile: string): unknown {
  const file = join(dirname(configFile), 'package.json');
  if (!existsSync(file)) return undefined;

  const manifest = jsonOrUndefined(readFileSync(file, 'utf8')) as { readonly name?: unknown } | undefined;
  return manifest?.name;
}

function targetOf(path: string): string | undefined {
  return existsSync(path) ? realpathSync(path) : undefined;
}
