import { globSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type AnyNode, parse } from 'acorn';
import { resolveSourceFile, withoutSourcePhase } from '../../../foundation/typescript/index.ts';

export const isModuleFile = (file: string): boolean => /\.[cm]?[jt]sx?$/.test(file);

/**
 * Returns the project's files that a module's JavaScript loads with `import()` or `require()`, and the
 * modules that it gives to `fork` or a constructor, as in `new Worker(new URL('./a.ts', import.meta.url))`.
 * A relative path with a computed part stands for every file that it can match.
 */
export function lazilyLoadedFiles(code: string, file: string): string[] {
  const specifiers = [...nodesOf(parseOrUndefined(withoutSourcePhase(code)))].flatMap((node) => {
    if (node.type === 'ImportExpression') return patternOf(node.source);
    if (node.type === 'NewExpression') return startedModuleOf(node.arguments[0]);
    if (node.type !== 'CallExpression' || node.callee.type !== 'Identifier') return [];

    if (node.callee.name === 'fork') return startedModuleOf(node.arguments[0]);
    return node.callee.name === 'require' ? patternOf(node.arguments[0]) : [];
  });

  return specifiers.flatMap((specifier) => {
    if (!specifier.includes('*')) return resolveSourceFile(specifier, file) ?? [];
    if (!specifier.startsWith('.')) return [];

    // A TypeScript file may be named by the extension of its output, or by none.
    const pattern = `${specifier.replace(/\.([cm]?[jt]sx?|json)$/, '')}.{js,cjs,mjs,ts,cts,mts,tsx,json}`;
    return globSync(pattern, { cwd: dirname(file) }).map((match) => resolve(dirname(file), match));
  });
}

/** Other files are left out, because the process may write them, as it does a database. */
function startedModuleOf(argument: AnyNode | undefined): string[] {
  const pattern = patternOf(argument);
  return isUrlBesideModule(argument) && isModuleFile(pattern) ? [pattern] : [];
}

function isUrlBesideModule(node: AnyNode | undefined): boolean {
  const base = node?.type === 'NewExpression' ? node.arguments[1] : undefined;
  return base?.type === 'MemberExpression' && base.object.type === 'MetaProperty';
}

/** Returns the text of an expression, with `*` for each computed part. */
function patternOf(node: AnyNode | undefined): string {
  if (node?.type === 'Literal') return String(node.value);
  if (node?.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('*');
  if (node?.type === 'BinaryExpression') return patternOf(node.left) + patternOf(node.right);
  // This is `new URL('./file.ts', import.meta.url)`, with or without `.href`.
  if (node?.type === 'NewExpression') return patternOf(node.arguments[0]);
  return node?.type === 'MemberExpression' ? patternOf(node.object) : '*';
}

/** Node itself reports a syntax error when it links the module. */
function parseOrUndefined(code: string): AnyNode | undefined {
  for (const sourceType of ['module', 'script'] as const) {
    try {
      return parse(code, { ecmaVersion: 'latest', sourceType, allowReturnOutsideFunction: true });
    } catch {
      // The next type is tried.
    }
  }
  return undefined;
}

function* nodesOf(value: unknown): Iterable<AnyNode> {
  if (typeof value !== 'object' || value === null) return;
  if ('type' in value) yield value as AnyNode;
  for (const child of Object.values(value)) yield* nodesOf(child);
}
