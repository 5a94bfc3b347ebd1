import { stripTypeScriptTypes } from 'node:module';
import { readCompileCache, sourceFingerprintOf, writeCompileCache } from './cache.ts';
import { resolvesWithoutLoader } from './for-node.ts';
import { type ModuleImportsAndExports, parseImportsAndExports } from './shape.ts';
import { transformOptionsOf, transformTypeScript } from './transform.ts';
import { usesLegacyClassFields } from './tsconfig.ts';

/** A source file as JavaScript. It may still import names that are types. */
export interface CompiledSource {
  readonly fingerprint: string;
  readonly code: string;
  readonly shape: ModuleImportsAndExports;
  /**
   * The module's imports and exports after plain type stripping. Absent if it has syntax that Node cannot
   * run.
   */
  readonly strippedShape?: ModuleImportsAndExports | undefined;
  /**
   * The transformer's options as JSON. Absent if type stripping was enough, which preserves all source
   * positions.
   */
  readonly options?: string;
}

const compiledFiles = new Map<string, CompiledSource>();

export const previouslyCompiledSource = (file: string): CompiledSource | undefined =>
  compiledFiles.get(file);

/**
 * Whether Node could run the file without the loader, in which case Node's semantics apply instead of
 * `tsc`'s.
 */
export const runsWithoutLoader = (file: string, { strippedShape }: CompiledSource): boolean =>
  strippedShape !== undefined && resolvesWithoutLoader(file, strippedShape);

/**
 * Compiles a file, unless this process or an earlier one has. Throws a `SyntaxError` with the source
 * position.
 */
export function compileSource(file: string, text: string): CompiledSource {
  const source = text.replace(/^\uFEFF/, '');
  const fingerprint = sourceFingerprintOf(source);
  const known = compiledFiles.get(file) ?? readCompileCache<CompiledSource>(file);
  const isFresh = known?.fingerprint === fingerprint && known.options === optionsWanted(file, known);

  const compiled = isFresh ? known : { fingerprint, ...compile(file, source) };
  if (!isFresh) writeCompileCache(file, compiled);
  compiledFiles.set(file, compiled);
  return compiled;
}

function compile(file: string, source: string): Omit<CompiledSource, 'fingerprint'> {
  const plain = stripped(file, source);
  if (plain !== undefined && optionsWanted(file, plain) === undefined) return plain;
  return { ...transformed(file, source), strippedShape: plain?.shape };
}

/** The transformer's options as JSON, or undefined if removing the types is enough. */
function optionsWanted(
  file: string,
  { strippedShape: shape }: Pick<CompiledSource, 'strippedShape'>,
): string | undefined {
  const needsTransformer =
    shape === undefined ||
    (shape.hasClassFields && usesLegacyClassFields(file) && !resolvesWithoutLoader(file, shape));
  return needsTransformer ? JSON.stringify(transformOptionsOf(file)) : undefined;
}

/** Returns undefined for syntax that has to be transformed, and for errors, which the transformer reports. */
function stripped(file: string, source: string): Omit<CompiledSource, 'fingerprint'> | undefined {
  if (file.endsWith('x')) return undefined;
  try {
    const code = stripTypes(source);
    const shape = parseImportsAndExports(code, source);
    return shape.exportsUndeclared ? undefined : { code, shape, strippedShape: shape };
  } catch {
    return undefined;
  }
}

function transformed(file: string, source: string): Omit<CompiledSource, 'fingerprint'> {
  const options = transformOptionsOf(file);
  const code = transformTypeScript(file, source, options);
  try {
    return { code, shape: parseImportsAndExports(code, source), options: JSON.stringify(options) };
  } catch (cause) {
    throw new SyntaxError(`${file}: ${(cause as Error).message.replace(/ \(\d+:\d+\)$/, '')}`, { cause });
  }
}

/** Puts blanks in place of types, as Node does, but without its warning that this is experimental. */
export function stripTypes(source: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}
