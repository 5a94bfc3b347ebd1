import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { monorepoOf, readPackageManifest } from './monorepo.ts';

/** Sets the Dockerfile's pnpm to the one that the project declares, or was installed with, if any. */
export function withPnpmVersionOf(home: string, dockerfile: string): string {
  const root = monorepoOf(home)?.root ?? home;
  const installationFile = join(root, 'node_modules', '.modules.yaml');
  const installation = existsSync(installationFile)
    ? parse(readFileSync(installationFile, 'utf8'))
    : undefined;

  const manager: string = readPackageManifest(root).packageManager ?? installation?.packageManager ?? '';
  const version = /^pnpm@(\d[\w.-]*)/.exec(manager)?.[1] ?? 'latest';
  return dockerfile.replace('ARG PNPM_VERSION=latest\n', `ARG PNPM_VERSION=${version}\n`);
}
