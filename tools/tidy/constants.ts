import type { AnyNode, Program } from 'acorn';
import { walkAst } from './walk.ts';

/** Evaluates the numbers of one file, as far as they are made of literals and of that file's constants. */
export class FileConstants {
  /** A name that is declared more than once has several values, and so is not evaluated. */
  readonly #valuesByName = new Map<string, AnyNode[]>();

  constructor(program: Program) {
    walkAst(program, (visited) => {
      const node = visited as AnyNode;
      if (node.type !== 'VariableDeclaration' || node.kind !== 'const') return;
      for (const { id, init } of node.declarations) {
        if (id.type !== 'Identifier' || !init) continue;
        this.#valuesByName.set(id.name, [...(this.#valuesByName.get(id.name) ?? []), init]);
      }
    });
  }

  /** Returns the expression that a constant stands for, and any other node as it is. */
  resolve(node: AnyNode): AnyNode {
    if (node.type !== 'Identifier') return node;
    const [value, ...others] = this.#valuesByName.get(node.name) ?? [];
    return value !== undefined && others.length === 0 ? value : node;
  }

  numberOf(expression: AnyNode): number | undefined {
    const node = this.resolve(expression);
    if (node.type === 'Literal' && typeof node.value === 'number') return node.value;
    if (node.type !== 'BinaryExpression' || node.operator !== '*') return undefined;

    const left = this.numberOf(node.left);
    const right = this.numberOf(node.right);
    return left === undefined || right === undefined ? undefined : left * right;
  }
}
