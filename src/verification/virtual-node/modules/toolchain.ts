import { existsSync, readFileSync } from 'node:fs';
import NodeModule, { registerHooks, stripTypeScriptTypes } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

// The one place that decides which file a specifier means, and which JavaScript a file holds. It does both
// as Node does. Its callers cache the results.

/** A module's file, or the URL of a module without one, such as `node:fs`. */
export type ModuleId = string;

/** The module that calls `require`. */
export interface Requirer {
  readonly filename: string;
  readonly paths: readonly string[];
}

export function resolveImport(specifier: string, parentFile: string): ModuleId {
  const parentURL = pathToFileURL(parentFile).href;
  const hooks = registerHooks({
    resolve: (given, context, next) => next(given, { ...context, parentURL }),
  });
  try {
    const url = import.meta.resolve(specifier);
    return url.startsWith('file:') ? fileURLToPath(url) : url;
  } finally {
    hooks.deregister();
  }
}

export function resolveRequire(
  specifier: string,
  parent: Requirer | undefined,
  options?: object,
): ModuleId {
  return Reflect.get(NodeModule, '_resolveFilename')(specifier, parent, false, options);
}

/** Returns the file as JavaScript, at the same lines and columns. */
export function readJavaScript(file: string): string {
  if (!existsSync(file)) {
    throw Object.assign(new Error(`Cannot find module '${file}'`), { code: 'ERR_MODULE_NOT_FOUND' });
  }
  const text = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  return /\.[cm]?ts$/.test(file) ? stripTypes(text, file) : text;
}

/** Returns undefined if only the file's syntax can tell. */
export function declaredFormat(file: string): string | undefined {
  const extension = extname(file);
  if (/^\.m[jt]s$/.test(extension)) return 'module';
  if (/^\.c[jt]s$/.test(extension)) return 'commonjs';
  return packageType(dirname(file));
}

const packageTypes = new Map<string, string | undefined>();

function packageType(folder: string): string | undefined {
  if (packageTypes.has(folder)) return packageTypes.get(folder);

  const manifest = join(folder, 'package.json');
  const isTop = dirname(folder) === folder || folder.endsWith('node_modules');
  if (existsSync(manifest)) packageTypes.set(folder, JSON.parse(readJavaScript(manifest)).type);
  else packageTypes.set(folder, isTop ? undefined : packageType(dirname(folder)));
  return packageTypes.get(folder);
}

/** Suppresses Node's warning that type stripping is experimental. */
function stripTypes(text: string, file: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } catch (cause) {
    throw new SyntaxError(`${file}: ${(cause as Error).message}. Build the project first.`, { cause });
  } finally {
    process.emitWarning = emitWarning;
  }
}
