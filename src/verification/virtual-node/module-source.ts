import { stripTypeScriptTypes } from 'node:module';
import { type AnyNode, type Identifier, type Literal, parse, type Token, tokTypes } from 'acorn';

/** A module's imports and exports, and its code as the body of a function, at the same lines and columns. */
interface ModuleSource {
  readonly body: string;
  readonly requests: ModuleRequest[];
  /** The local name behind each exported one. */
  readonly exports: [exported: string, local: string][];
}

export interface ModuleRequest {
  readonly specifier: string;
  readonly attributes: Record<string, string>;
  /** An imported name of `*` is the namespace. */
  readonly imports: [local: string, imported: string][];
  readonly reexports: [exported: string, imported: string][];
  readonly exportsAll: boolean;
}

/** What stands for `import.meta`, `import(` and an anonymous default export. The lengths keep the columns. */
export const names = { meta: '$importMeta', import: '$$load', default: '$default' } as const;

const nameOf = (node: Identifier | Literal): string => ('name' in node ? node.name : String(node.value));

export function readModuleSource(file: string, text: string): ModuleSource {
  const code = file.endsWith('ts') ? stripTypes(text) : text;
  const tokens: Token[] = [];
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module', onToken: tokens });
  const edits: [start: number, end: number, text: string][] = [];
  const source = { requests: [] as ModuleRequest[], exports: [] as [string, string][] };
  for (const node of program.body) {
    if (node.type === 'ExportDefaultDeclaration') {
      const { declaration } = node;
      const id =
        declaration.type.endsWith('Declaration') && 'id' in declaration ? declaration.id : undefined;
      const keyword = tokens.find((token) => token.start > node.start) as Token;
      edits.push([node.start, keyword.end, id ? '' : `let ${names.default}=`], [node.end, node.end, ';']);
      source.exports.push(['default', id?.name ?? names.default]);
    } else if (node.type === 'ExportNamedDeclaration' && node.declaration) {
      edits.push([node.start, node.declaration.start, '']);
      for (const name of declaredBy(node.declaration)) source.exports.push([name, name]);
    } else if (node.type === 'ExportNamedDeclaration' && !node.source) {
      edits.push([node.start, node.end, ';']);
      for (const each of node.specifiers) source.exports.push([nameOf(each.exported), nameOf(each.local)]);
    } else if (/^(Import|Export)/.test(node.type)) {
      edits.push([node.start, node.end, ';']);
      source.requests.push(requestOf(node));
    }
  }
  tokens.forEach(({ type, start, end }, index) => {
    const [before, next, last] = [tokens[index - 1], tokens[index + 1], tokens[index + 2]];
    if (type !== tokTypes._import || before?.type === tokTypes.dot || before?.type === tokTypes.questionDot)
      return;
    if (next?.type === tokTypes.parenL) edits.push([start, end, names.import]);
    if (next?.type === tokTypes.dot && last !== undefined) edits.push([start, last.end, names.meta]);
  });
  let body = code.replace(/^#!/, '//');
  for (const [start, end, text] of edits.sort((a, b) => b[0] - a[0] || b[1] - a[1])) {
    const blank = body.slice(start, end).replace(/[^\n]/g, ' ');
    body =
      body.slice(0, start) + text + blank.replace(new RegExp(`^ {0,${text.length}}`), '') + body.slice(end);
  }
  return { ...source, body };
}

function requestOf(node: AnyNode): ModuleRequest {
  const { source, attributes } = node as Extract<AnyNode, { type: 'ImportDeclaration' }>;
  const request = {
    specifier: String(source.value),
    attributes: Object.fromEntries(attributes.map(({ key, value }) => [nameOf(key), nameOf(value)])),
    imports: [] as [string, string][],
    reexports: [] as [string, string][],
    exportsAll: node.type === 'ExportAllDeclaration' && !node.exported,
  };
  if (node.type === 'ExportAllDeclaration' && node.exported)
    request.reexports.push([nameOf(node.exported), '*']);
  for (const each of 'specifiers' in node ? node.specifiers : []) {
    if (each.type === 'ExportSpecifier')
      request.reexports.push([nameOf(each.exported), nameOf(each.local)]);
    else if (each.type === 'ImportSpecifier')
      request.imports.push([each.local.name, nameOf(each.imported)]);
    else request.imports.push([each.local.name, each.type === 'ImportDefaultSpecifier' ? 'default' : '*']);
  }
  return request;
}

function declaredBy(node: AnyNode | null): string[] {
  switch (node?.type) {
    case 'Identifier':
      return [node.name];
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => declaredBy(id));
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return declaredBy(node.id);
    case 'ObjectPattern':
      return node.properties.flatMap((each) => declaredBy(each.type === 'Property' ? each.value : each));
    case 'ArrayPattern':
      return node.elements.flatMap(declaredBy);
    case 'AssignmentPattern':
      return declaredBy(node.left);
    case 'RestElement':
      return declaredBy(node.argument);
    default:
      return [];
  }
}

/** Suppresses Node's warning that type stripping is experimental. */
function stripTypes(text: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } finally {
    process.emitWarning = emitWarning;
  }
}
