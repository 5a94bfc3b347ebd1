import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The commands of a package manager, as messages print them. */
export interface PackageCommands {
  readonly name: 'npm' | 'pnpm';
  /** Runs the project's Holdfast. */
  readonly holdfast: string;
  readonly add: string;
  readonly addForDevelopment: string;
  readonly lockFile: string;
}

export const npm: PackageCommands = {
  name: 'npm',
  holdfast: 'npx holdfast',
  add: 'npm install',
  addForDevelopment: 'npm install --save-dev',
  lockFile: 'package-lock.json',
};

const pnpm: PackageCommands = {
  name: 'pnpm',
  holdfast: 'pnpm holdfast',
  add: 'pnpm add',
  addForDevelopment: 'pnpm add --save-dev',
  lockFile: 'pnpm-lock.yaml',
};

const packageManagers = [pnpm, npm];

/** Returns the package manager for commands that run Holdfast: the one that started it, or the project's. */
export function commandsForRunning(folder: string, environment: NodeJS.ProcessEnv): PackageCommands {
  return starterOf(environment) ?? packageManagerOfProject(folder) ?? npm;
}

/**
 * Returns the package manager for commands that install packages. The project's comes first, because another
 * one would write a second lock file, or refuse the project.
 */
export function commandsForInstalling(folder: string, environment: NodeJS.ProcessEnv): PackageCommands {
  return packageManagerOfProject(folder) ?? starterOf(environment) ?? npm;
}

function starterOf({ npm_config_user_agent: userAgent }: NodeJS.ProcessEnv): PackageCommands | undefined {
  return packageManagers.find(({ name }) => userAgent?.startsWith(`${name}/`));
}

/** The nearest folder with a declaration or a lock file decides. It may be the root of a workspace. */
function packageManagerOfProject(folder: string): PackageCommands | undefined {
  const declaredName = declaredPackageManagerName(folder);
  const found =
    packageManagers.find(({ name }) => name === declaredName) ??
    packageManagers.find(({ lockFile }) => existsSync(join(folder, lockFile)));
  if (found !== undefined) return found;

  return dirname(folder) === folder ? undefined : packageManagerOfProject(dirname(folder));
}

function declaredPackageManagerName(folder: string): string | undefined {
  try {
    const text = new TextDecoder().decode(readFileSync(join(folder, 'package.json')));
    const { packageManager, devEngines } = JSON.parse(text);
    return packageManager?.split('@')[0] ?? [devEngines?.packageManager].flat()[0]?.name;
  } catch {
    // A folder without a valid package.json declares nothing. The commands that need the file report it.
    return undefined;
  }
}
