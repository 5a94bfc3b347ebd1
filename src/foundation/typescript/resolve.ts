import { realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, extname, isAbsolute, join, resolve } from 'node:path';
import { tsconfigAliasTargets } from './tsconfig.ts';

const extensions = ['.ts', '.tsx', '.js', '.jsx', '.json'];

/**
 * An import names the output file that `tsc` would emit. This maps each output extension to its possible
 * source extensions.
 */
const sourceExtensions: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx', '.jsx'],
  '.jsx': ['.tsx'],
  '.mjs': ['.mts'],
  '.cjs': ['.cts'],
};

export const isPath = (specifier: string): boolean =>
  /^\.\.?(\/|$)/.test(specifier) || isAbsolute(specifier);

/** Whether a file has to be compiled before it runs. */
export const isSourceFile = (file: string): boolean => /\.([cm]?ts|[jt]sx)$/.test(file);

/** Returns the file that a relative path or one of the tsconfig's `paths` means. */
export function resolveSourceFile(specifier: string, parentFile: string): string | undefined {
  if (!isPath(specifier)) return resolvePathAlias(specifier, parentFile);

  const path = resolve(dirname(parentFile), specifier);
  const namesFolder = /(^|\/)\.{0,2}$/.test(specifier);
  return resolveFileOrIndex(namesFolder ? join(path, 'index') : path);
}

export function resolvePathAlias(specifier: string, parentFile: string): string | undefined {
  if (isPath(specifier) || isBuiltin(specifier) || URL.canParse(specifier)) return undefined;

  return tsconfigAliasTargets(specifier, parentFile)
    .filter((target) => !/\.d\.[cm]?ts$|[\\/]node_modules[\\/]/.test(target))
    .map((target) => resolveFileOrIndex(target))
    .find((file) => file !== undefined);
}

/** Completes a path that lacks its extension, names compiled output, or names a folder with an index. */
export function resolveFileOrIndex(path: string): string | undefined {
  const extension = extname(path);
  const stem = path.slice(0, path.length - extension.length);
  const candidates = [
    path,
    ...(sourceExtensions[extension] ?? []).map((each) => stem + each),
    ...extensions.map((each) => path + each),
    ...extensions.map((each) => join(path, `index${each}`)),
  ];

  const found = candidates.find(isFile);
  return found === undefined ? undefined : realpathSync(found);
}

function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  } catch {
    // A part of the path is a file, or cannot be read.
    return false;
  }
}
