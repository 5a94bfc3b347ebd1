import { existsSync, readFileSync } from 'node:fs';
import NodeModule from 'node:module';
import { dirname, extname, join } from 'node:path';
import {
  enableTypeScript,
  isSourceFile,
  loadThroughModuleHooks,
  requiredSourceFile,
  resolveSourceFile,
  resolveThroughModuleHooks,
  runsAsCommonJs,
  stripTypes,
} from '../../../foundation/typescript/index.ts';
import { registerInlineSourceMap } from './source-maps.ts';

// The one place that decides which file a specifier means, and which JavaScript a file holds. It does both
// as a real process does, with Holdfast's loader and the user's own. Its callers cache the results.

/** A module's file, or the URL of a module without one, such as `node:fs`. */
export type ModuleId = string;

/** The module that calls `require`. */
export interface RequireParentModule {
  readonly filename: string;
  readonly paths: readonly string[];
}

export function resolveImport(specifier: string, parentFile: string): ModuleId {
  enableTypeScript();
  return resolveThroughModuleHooks(specifier, parentFile);
}

export function resolveRequire(
  specifier: string,
  parent: RequireParentModule | undefined,
  options?: object,
): ModuleId {
  const from = parent?.filename ?? '';
  const source = options === undefined ? requiredSourceFile(specifier, from) : undefined;
  if (source !== undefined) return source;

  try {
    return Reflect.get(NodeModule, '_resolveFilename')(specifier, parent, false, options);
  } catch (error) {
    const isImportOnly = (error as { code?: string }).code === 'ERR_PACKAGE_PATH_NOT_EXPORTED';
    if (isImportOnly && runsAsCommonJs(from)) return resolveImport(specifier, from);

    const found = isSourceFile(from) ? resolveSourceFile(specifier, from) : undefined;
    if (found === undefined) throw error;
    return found;
  }
}

export interface JavaScriptSource {
  readonly code: string;
  /** The module format, or undefined if it can be determined only from the file's syntax. */
  readonly format: string | undefined;
}

export function readJavaScript(file: string): JavaScriptSource {
  if (!existsSync(file)) {
    throw Object.assign(new Error(`Cannot find module '${file}'`), { code: 'ERR_MODULE_NOT_FOUND' });
  }
  if (!isSourceFile(file)) return { code: readText(file), format: declaredFormat(file) };

  enableTypeScript();
  const { code, format } = loadThroughModuleHooks(file);
  const isLeftToNode = format.endsWith('-typescript');
  if (isLeftToNode) return { code: stripTypes(code), format: declaredFormat(file) };

  registerInlineSourceMap(file, code);
  return { code, format };
}

const readText = (file: string): string => readFileSync(file, 'utf8').replace(/^\uFEFF/, '');

function declaredFormat(file: string): string | undefined {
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
  if (existsSync(manifest)) packageTypes.set(folder, JSON.parse(readText(manifest)).type);
  else packageTypes.set(folder, isTop ? undefined : packageType(dirname(folder)));
  return packageTypes.get(folder);
}
