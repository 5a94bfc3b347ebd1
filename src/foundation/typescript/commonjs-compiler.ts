import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as TsMorph from '@ts-morph/common';
import { readCompileCache, sourceFingerprintOf, writeCompileCache } from './cache.ts';
import { type CompilerOptions, compilerOptionsOf, usesLegacyClassFields } from './tsconfig.ts';

interface CachedScript {
  readonly fingerprint: string;
  readonly code: string;
}

/** The options that change what a file means. */
const followedOptions = [
  'experimentalDecorators',
  'emitDecoratorMetadata',
  'jsxFactory',
  'jsxFragmentFactory',
  'jsxImportSource',
] as const;

/**
 * These replace the compiler's helpers. Where its output would find no default export, they give the whole
 * module, as Node does.
 */
const lenientDefault = "((m) => (m?.__esModule && 'default' in m ? m : { default: m }))";
const callableNamespace =
  "((m) => (Object(m) !== m || m.__esModule || 'default' in m ? m : " +
  "new Proxy(m, { get: (_, key) => (key === 'default' ? m : m[key]) })))";

/** Compiles a file to CommonJS with TypeScript's own compiler, unless an earlier process has. */
export function compileToCommonJs(file: string, source: string): string {
  const options = compilerOptionsOf(file);
  const fingerprint = sourceFingerprintOf(JSON.stringify([options, source]));
  const cacheKey = `${file}?commonjs`;
  const cached = readCompileCache<CachedScript>(cacheKey);
  if (cached?.fingerprint === fingerprint) return cached.code;

  let code = transpile(file, source, options).replace('(this && this.__importDefault)', lenientDefault);
  if (options.esModuleInterop !== true)
    code = code.replace('(this && this.__importStar)', callableNamespace);
  writeCompileCache(cacheKey, { fingerprint, code });
  return code;
}

function transpile(file: string, source: string, options: CompilerOptions): string {
  const { ts }: typeof TsMorph = createRequire(import.meta.url)('@ts-morph/common');
  const compilerOptions: TsMorph.ts.CompilerOptions = {
    ...Object.fromEntries(followedOptions.map((name) => [name, options[name]])),
    // This setting emits CommonJS too, but keeps `import()`, which can load any module.
    module: ts.ModuleKind.Node16,
    target: ts.ScriptTarget.ES2022,
    jsx: options.jsx === 'react' ? ts.JsxEmit.React : ts.JsxEmit.ReactJSX,
    moduleDetection: ts.ModuleDetectionKind.Legacy,
    esModuleInterop: true,
    strictNullChecks: options.strictNullChecks ?? options.strict ?? false,
    useDefineForClassFields: !usesLegacyClassFields(file),
    inlineSourceMap: true,
    sourceRoot: pathToFileURL(dirname(file)).href,
  };
  return ts.transpileModule(source, { fileName: file, compilerOptions }).outputText;
}
