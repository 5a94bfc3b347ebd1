import type { Node } from 'acorn';

/** Calls `visit` for every node below and including `node`, parents first. */
export function walkAst(
  node: Node,
  visit: (node: Node, parent: Node | undefined) => void,
  parent?: Node,
): void {
  visit(node, parent);
  // This visits every node of the project several times, so it avoids allocating a list of values.
  for (const name in node) {
    const value: unknown = node[name as keyof Node];
    if (Array.isArray(value)) {
      for (const child of value) if (isNode(child)) walkAst(child, visit, node);
    } else if (isNode(value)) {
      walkAst(value, visit, node);
    }
  }
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value;
}

export function lineNumberOfNode(node: Node): number {
  return node.loc?.start.line ?? 1;
}

/** Returns the line number of an offset in a text. */
export function lineNumberAtOffset(text: string, offset: number): number {
  let line = 1;
  for (let i = text.indexOf('\n'); i >= 0 && i < offset; i = text.indexOf('\n', i + 1)) line++;
  return line;
}
