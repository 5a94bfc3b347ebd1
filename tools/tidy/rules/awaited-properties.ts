import type { AnyNode, CallExpression, Program } from 'acorn';
import type { LintRule } from '../finding.ts';
import { lineNumberOfNode, walkAst } from '../walk.ts';

const asynchronousFunctions = [
  'assert',
  'check',
  'sample',
  'statistics',
  'asyncModelRun',
  'scheduledModelRun',
];

/** A test that does not await fast-check passes before anything has been checked. */
export const awaitedPropertiesRule: LintRule = {
  name: 'await',
  *check(tree) {
    for (const { path, program } of tree.sources) {
      const names = asynchronousNamesOf(program);
      if (names.size === 0) continue;

      for (const call of unawaitedCallsOf(program)) {
        const name = dottedNameOf(call.callee);
        if (!names.has(name)) continue;
        yield { file: path, line: lineNumberOfNode(call), sentence: `Write await before ${name}().` };
      }
    }
  },
};

/** Returns the names under which a file can call those functions, such as `fc.assert`. */
function asynchronousNamesOf({ body }: Program): Set<string> {
  const specifiers = body.flatMap((node) =>
    node.type === 'ImportDeclaration' && node.source.value === 'fast-check' ? node.specifiers : [],
  );
  const names = specifiers.flatMap((specifier) => {
    const { name } = specifier.local;
    if (specifier.type !== 'ImportSpecifier') return asynchronousFunctions.map((each) => `${name}.${each}`);
    return asynchronousFunctions.includes(dottedNameOf(specifier.imported)) ? [name] : [];
  });
  return new Set(names);
}

function unawaitedCallsOf(program: Program): CallExpression[] {
  const calls: CallExpression[] = [];
  walkAst(program, (node, parent) => {
    if (node.type === 'CallExpression' && parent?.type !== 'AwaitExpression')
      calls.push(node as CallExpression);
  });
  return calls;
}

function dottedNameOf(node: AnyNode): string {
  if (node.type === 'MemberExpression')
    return `${dottedNameOf(node.object)}.${dottedNameOf(node.property)}`;
  return node.type === 'Identifier' ? node.name : '';
}
