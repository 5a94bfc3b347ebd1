import { dirname } from 'node:path';
import { compileFunction } from 'node:vm';
import type { AnyFunction } from '../patch.ts';
import { runInVirtualThread } from '../process.ts';
import { perThreadGlobalNames } from './scope.ts';
import {
  type ModuleImportRequest,
  moduleSyntaxReplacements,
  rewriteCjsSource,
  rewriteEsModuleSource,
} from './source.ts';
import { type ModuleId, readJavaScript, resolveImport } from './toolchain.ts';

// Node never unloads a module, and evaluates it once. So each file is compiled into a function here, once
// for all processes and seeds, and each process calls that function for a copy of its own.

export interface CompiledScript {
  readonly format: 'commonjs';
  /** Takes the per-thread globals and the module loaders, and returns the usual CommonJS wrapper function. */
  readonly instantiate: AnyFunction;
}

export interface CompiledModule {
  readonly format: 'module';
  readonly requests: readonly (ModuleImportRequest & { readonly id: ModuleId })[];
  readonly hasTopLevelAwait: boolean;
  /**
   * Takes the per-thread globals, the module loaders, the imports and `import.meta`. Returns a generator,
   * which pauses before the module's body.
   */
  readonly instantiate: AnyFunction;
}

type Compiled = CompiledScript | CompiledModule | { readonly format: 'json'; readonly text: string };

const parameters = [
  ...perThreadGlobalNames,
  moduleSyntaxReplacements.import,
  moduleSyntaxReplacements.function,
  moduleSyntaxReplacements.eval,
];
const compiledFiles = new Map<string, Compiled>();
const resolvedImports = new Map<string, ModuleId>();

/** Computes a value once, outside the simulation. */
export function getOrCompute<T>(cache: Map<string, T>, key: string, compute: () => T): T {
  if (!cache.has(key)) cache.set(key, runInVirtualThread(undefined, compute));
  return cache.get(key) as T;
}

export const resolveImportCached = (specifier: string, parentFile: string): ModuleId =>
  getOrCompute(resolvedImports, `${dirname(parentFile)}\0${specifier}`, () =>
    resolveImport(specifier, parentFile),
  );

export const compileModuleFile = (file: string): Compiled =>
  getOrCompute(compiledFiles, file, () => compileFile(file));

function compileFile(file: string): Compiled {
  const { code, format } = readJavaScript(file);
  if (file.endsWith('.json')) return { format: 'json', text: code };

  if (format === 'module') return compileModule(file, code);
  try {
    return compileScript(file, code);
  } catch (error) {
    if (format !== undefined || !(error instanceof SyntaxError)) throw error;
    return compileModule(file, code);
  }
}

export function compileScript(filename: string, code: string): CompiledScript {
  const head = 'return (function (exports, require, module, __filename, __dirname) {';
  const text = `${head}\n${rewriteCjsSource(filename, code)}\n})`;
  const instantiate = compileFunction(text, parameters, { filename, lineOffset: -1 }) as AnyFunction;
  return { format: 'commonjs', instantiate };
}

function compileModule(filename: string, code: string): CompiledModule {
  const { body, exports, hasTopLevelAwait, ...source } = rewriteEsModuleSource(filename, code);
  const requests = source.requests.map((each) => ({
    ...each,
    id: resolveImportCached(each.specifier, filename),
  }));

  const getters = exports.map(([name, local]) => `[${JSON.stringify(name)}, () => ${local}]`);
  const head = [
    // Imports are looked up at each use, because they can change or be part of a cycle.
    requests.some(({ imports }) => imports.length > 0) ? 'with ($imports)' : '',
    `return (${hasTopLevelAwait ? 'async' : ''} function* ($declare) { 'use strict';`,
    // The `yield` lets modules in an import cycle see this module's hoisted functions before its body runs.
    `$declare([${getters}]); yield;`,
  ];
  const text = `${head.join(' ')}\n${body}\n})`;
  const options = { filename, lineOffset: -1 };
  const instantiate = compileFunction(
    text,
    [...parameters, '$imports', moduleSyntaxReplacements.meta],
    options,
  ) as AnyFunction;
  return { format: 'module', requests, hasTopLevelAwait, instantiate };
}
