import { existsSync, readFileSync } from 'node:fs';

const ownRoot = new URL('../../../', import.meta.url).href;
/** `src/` in a checkout, and `dist/` in the package. */
const ownCode = new URL('../../', import.meta.url).href;

const entryPoint = /^(.*\/)(?:src|dist)\/(.*)\.[jt]s$/;
const versions = new Map<string, string>();

export const isHoldfastModule = (url: string): boolean => url.startsWith(ownCode);

/**
 * pnpm installs a package once for each set of its peers, so the packages of a workspace can resolve to
 * different copies of Holdfast. If `url` is in another copy of the same version, this returns the running
 * copy's entry point.
 */
export function resolveToRunningHoldfast(specifier: string, url: string): string | undefined {
  if (!/^holdfast(\/|$)/.test(specifier) || isHoldfastModule(url)) return undefined;

  const [, root, path] = entryPoint.exec(url) ?? [];
  if (root === undefined || versionAt(root) !== versionAt(ownRoot)) return undefined;

  const own = `${ownCode}${path}${import.meta.url.slice(-'.ts'.length)}`;
  return existsSync(new URL(own)) ? own : undefined;
}

function versionAt(root: string): string | undefined {
  const manifest = new URL('package.json', root);
  if (!versions.has(root) && existsSync(manifest)) {
    versions.set(root, JSON.parse(readFileSync(manifest, 'utf8')).version);
  }
  return versions.get(root);
}
