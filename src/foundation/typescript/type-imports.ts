import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { type CompiledSource, compileSource, runsWithoutLoader } from './compile.ts';
import { resolveThroughModuleHooks } from './hook-chain.ts';
import { isSourceFile, resolveFileOrIndex } from './resolve.ts';
import type { ImportBinding, SourceRange } from './shape.ts';

// `import { Order }` does not say whether Order is a type, and Node refuses to link an import of a type. A
// transformer sees one file at a time, so it cannot tell whether a name that the file only re-exports is a
// type.

type Kind = 'value' | 'type' | 'absent';

const followingComma = /(?:\s|\/\*.*?\*\/|\/\/[^\n]*\n)*,/sy;

/** Patterns for the keywords that declare a type-only name. An ambient declaration counts as a type. */
const typeDeclarations = [
  /\b(?:interface|type|namespace)\s+/,
  /\btype\s*\{[^}]*?(?<![\w$])/,
  /\bexport\s+declare\s+(?:(?:const|let|var|function|abstract|class|enum)\s+)+/,
];

/** Returns the code with blanks in place of the imports and exports of types. */
export function withoutTypeImports(file: string, compiled: CompiledSource): string {
  const { code, shape } = compiled;
  const blanks: SourceRange[] = [];

  for (const { specifier, range, bindings } of shape.requests) {
    const types = bindings.filter((binding) => isType(binding, specifier, file));
    const withComma = ([start, end]: SourceRange): SourceRange => {
      followingComma.lastIndex = end;
      return [start, followingComma.test(code) ? followingComma.lastIndex : end];
    };

    // In a file written for Node, an import is kept so that its module still runs, as it would in Node.
    const namesType = ({ imported }: ImportBinding): boolean =>
      imported !== '*' && kindOf(imported, specifier, file, new Set()) === 'type';
    const isKept = (): boolean =>
      /(?<!\.d)\.[cm]?ts$/.test(specifier) ||
      (runsWithoutLoader(file, compiled) && !bindings.some(namesType));
    if (types.length === bindings.length && !isKept()) {
      blanks.push(range, ...types.flatMap(({ ranges }) => ranges.slice(1)).map(withComma));
      continue;
    }

    const needsClause = bindings.length === 1 && bindings[0]?.imported === 'default';
    const listed = types.filter(({ imported }) => imported !== '*');
    const entries = listed.flatMap(({ ranges }) => ranges).map(withComma);
    const clause = clauseOf(code, range);
    const isBareDefault = needsClause && listed.length === 1 && !code.slice(...clause).includes('{');
    blanks.push(...(isBareDefault ? [clause, ...entries.slice(1)] : entries));
  }
  return blanks.reduce(blank, code);
}

/** What stands between `import` and the specifier. */
function clauseOf(code: string, [start, end]: SourceRange): SourceRange {
  return [start + 'import'.length, start + code.slice(start, end).search(/['"]/)];
}

function blank(code: string, [start, end]: SourceRange): string {
  const text = code.slice(start, end);
  // A removed statement leaves a semicolon, because the previous one may lack its own and the next may begin
  // with a bracket.
  const first = /^(import|export)\b/.test(text) ? ';' : ' ';
  return code.slice(0, start) + first + text.slice(1).replace(/[^\r\n]/g, ' ') + code.slice(end);
}

function isType({ use, imported }: ImportBinding, specifier: string, file: string): boolean {
  if (use === 'none') return true;
  if (use === 'value' || imported === '*') return false;
  return kindOf(imported, specifier, file, new Set()) === 'type';
}

/**
 * Follows a name through the project's modules to find whether it is a type or a value. Anything from a
 * JavaScript file counts as a value.
 */
function kindOf(name: string, specifier: string, parent: string, visited: Set<string>): Kind {
  const file = targetOf(specifier, parent);
  if (file === undefined || !isSourceFile(file)) return 'value';
  if (visited.has(`${name} ${file}`)) return 'absent';
  visited.add(`${name} ${file}`);

  const source = readFileSync(file, 'utf8');
  const declaresType = hasTypeDeclaration(source, name);
  if (file.endsWith('.d.ts')) return 'type';

  // Missing module syntax does not prove that a file is CommonJS, because a file that has only types has no
  // such syntax either once they are stripped.
  const { shape } = compileSource(file, source);
  const isCommonJs = !shape.hasModuleSyntax && shape.usesCommonJsExports;
  if (isCommonJs && !declaresType) return 'value';
  if (shape.exports.includes(name)) return 'value';

  for (const request of shape.requests) {
    const binding = request.bindings.find(({ exportedAs }) => exportedAs.includes(name));
    if (binding?.imported === '*') return 'value';
    if (binding !== undefined) return kindOf(binding.imported, request.specifier, file, visited);
  }
  if (name === 'default') return declaresType || /\bexport\s+default\b/.test(source) ? 'type' : 'absent';

  // A type in this module does not shadow a value of the same name that `export *` re-exports.
  const kinds = shape.exportsAllOf.map((each) => kindOf(name, each, file, visited));
  if (kinds.includes('value')) return 'value';
  const hasType = declaresType || kinds.includes('type') || /\bexport\s+type\s*\*/.test(source);
  return hasType ? 'type' : 'absent';
}

function hasTypeDeclaration(source: string, name: string): boolean {
  const escaped = RegExp.escape(name);
  return typeDeclarations.some((start) => new RegExp(`${start.source}${escaped}(?![\\w$])`).test(source));
}

function targetOf(specifier: string, parent: string): string | undefined {
  try {
    const id = resolveThroughModuleHooks(specifier, parent);
    if (!isAbsolute(id) || /[\\/]node_modules[\\/]/.test(id)) return undefined;
    return (
      resolveFileOrIndex(id) ??
      resolveFileOrIndex(`${resolve(dirname(parent), specifier).replace(/\.js$/, '')}.d.ts`)
    );
  } catch {
    // Node reports the unresolved import when it links the module.
    return undefined;
  }
}
