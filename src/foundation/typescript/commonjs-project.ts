import { existsSync, readFileSync } from 'node:fs';
import { compileSource, runsWithoutLoader } from './compile.ts';
import { isSourceFile, resolveSourceFile } from './resolve.ts';
import type { ModuleImportsAndExports } from './shape.ts';
import { emitsCommonJs } from './tsconfig.ts';

// In CommonJS, an import runs where it is written, a cycle gives `undefined` instead of an error, and a
// namespace can be called. An ES module cannot imitate that, so such a project's files run as CommonJS.

const verdicts = new Map<string, boolean>();
/** The files that are known to import no file that has to be an ES module. */
const requirable = new Set<string>();

const shapeOf = (file: string): ModuleImportsAndExports =>
  compileSource(file, readFileSync(file, 'utf8')).shape;

/** Whether the file was written for a `tsc` that emits CommonJS. The answer lasts for the whole process. */
export function runsAsCommonJs(file: string): boolean {
  const verdict = verdicts.get(file) ?? decide(file);
  verdicts.set(file, verdict);
  return verdict;
}

function decide(file: string): boolean {
  if (!isSourceFile(file) || !existsSync(file) || !emitsCommonJs(file)) return false;
  if (runsWithoutLoader(file, compileSource(file, readFileSync(file, 'utf8')))) return false;

  // `tsc` would refuse `import.meta` or a top-level `await`, and `require` could not load the latter.
  const reached = new Set([file]);
  for (const each of reached) {
    if (requirable.has(each)) continue;
    const shape = shapeOf(each);
    if (shape.needsEsModule) return false;
    for (const imported of sourceFilesOf(shape.specifiers, each)) reached.add(imported);
  }
  for (const each of reached) requirable.add(each);
  return true;
}

function sourceFilesOf(specifiers: readonly string[], parent: string): string[] {
  return specifiers.flatMap((specifier) => resolveSourceFile(specifier, parent) ?? []).filter(isSourceFile);
}

/**
 * Returns an ES module that exports what the file does. Node would make all of `module.exports` the default
 * export, and would miss the names that the file passes on from other TypeScript files.
 */
export function esModuleFacadeSource(file: string, url: string): string {
  const names = new Set<string>();
  const others = new Set<string>();
  const files = new Set([file]);

  for (const each of files) {
    const { exports, requests, exportsAllOf } = shapeOf(each);
    const forwarded = requests.flatMap(({ bindings }) => bindings.flatMap(({ exportedAs }) => exportedAs));
    for (const name of [...exports, ...forwarded]) names.add(name);

    for (const specifier of exportsAllOf) {
      const target = resolveSourceFile(specifier, each);
      if (target !== undefined && isSourceFile(target)) files.add(target);
      else others.add(target ?? specifier);
    }
  }
  names.delete('default');

  const quoted = (text: string): string => JSON.stringify(text);
  return [
    `import all from ${quoted(url)};`,
    ...[url, ...others].map((specifier) => `export * from ${quoted(specifier)};`),
    'export default all?.__esModule ? all.default : all;',
    ...[...names].map(
      (name, index) => `const $${index} = all[${quoted(name)}]; export { $${index} as ${quoted(name)} };`,
    ),
  ].join('\n');
}
