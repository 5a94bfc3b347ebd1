import { type AnyNode, type Identifier, type Literal, Parser, type Program } from 'acorn';
import { namesDeclaredBy, withoutSourcePhase } from '../../../foundation/typescript/index.ts';

/** A module's imports and exports, and its code as the body of a function, at the same lines and columns. */
interface ModuleSource {
  readonly body: string;
  readonly hasTopLevelAwait: boolean;
  readonly requests: ModuleImportRequest[];
  /** Maps each exported name to its local name. */
  readonly exports: [exported: string, local: string][];
}

export interface ModuleImportRequest {
  readonly specifier: string;
  /** Pairs of local and imported names. An imported name of `*` means a namespace import. */
  readonly imports: [local: string, imported: string][];
  readonly reexports: [exported: string, imported: string][];
  readonly exportsAll: boolean;
}

/**
 * The identifiers that replace module-only syntax. They have the same lengths, so that columns do not move.
 */
export const moduleSyntaxReplacements = {
  meta: '$importMeta',
  import: '$$load',
  default: '$default',
  function: '$$define',
  eval: '$$ev',
} as const;

type Edit = readonly [start: number, end: number, text: string];

const nameOf = (node: Identifier | Literal): string => ('name' in node ? node.name : String(node.value));

/**
 * A quick pre-check for `import(` outside comments. Parsing is slow, and most scripts mention it only in
 * comments.
 */
const mayImport = /^(?![ \t]*(?:\*|\/\/|\/\*\*)).*\bimport\s*\(/m;

/** Returns a CommonJS file with its `import()` calls redirected. */
export function rewriteCjsSource(file: string, code: string): string {
  return applyEdits(code, mayImport.test(code) ? scan(file, code, 'commonjs').edits : []);
}

export function rewriteEsModuleSource(file: string, code: string): ModuleSource {
  const { program, edits, hasTopLevelAwait } = scan(file, code, 'module');
  const requests: ModuleImportRequest[] = [];
  const exports: [string, string][] = [];

  for (const node of program.body) {
    if (node.type === 'ExportDefaultDeclaration') {
      const { declaration } = node;
      const id =
        declaration.type.endsWith('Declaration') && 'id' in declaration ? declaration.id : undefined;
      const keywordEnd = code.indexOf('default', node.start) + 'default'.length;
      edits.push(
        [node.start, keywordEnd, id ? ';' : `let ${moduleSyntaxReplacements.default}=`],
        [node.end, node.end, ';'],
      );
      exports.push(['default', id?.name ?? moduleSyntaxReplacements.default]);
    } else if (node.type === 'ExportNamedDeclaration' && node.declaration) {
      edits.push([node.start, node.declaration.start, '']);
      for (const name of namesDeclaredBy(node.declaration)) exports.push([name, name]);
    } else if (node.type === 'ExportNamedDeclaration' && !node.source) {
      edits.push([node.start, node.end, ';']);
      for (const each of node.specifiers) exports.push([nameOf(each.exported), nameOf(each.local)]);
    } else if (/^(Import|Export)/.test(node.type)) {
      edits.push([node.start, node.end, ';']);
      requests.push(requestOf(node));
    }
  }
  return { body: applyEdits(code, edits), requests, exports, hasTopLevelAwait };
}

/** Parses the code, and looks at each node as the parser finishes it. */
function scan(
  file: string,
  code: string,
  sourceType: 'module' | 'commonjs',
): { program: Program; edits: Edit[]; hasTopLevelAwait: boolean } {
  const edits: Edit[] = [];
  let hasTopLevelAwait = false;

  const parser = Reflect.construct(Parser, [{ ecmaVersion: 'latest', sourceType }, code]);
  const finishNode = parser.finishNode.bind(parser);
  parser.finishNode = (unfinished: unknown, type: string): AnyNode => {
    const node: AnyNode = finishNode(unfinished, type);
    const edit = editOf(node, code);
    if (edit !== undefined) edits.push(edit);
    hasTopLevelAwait ||= awaits(node) && !parser.inFunction;
    return node;
  };

  try {
    const program = parser.parse();
    return { program, edits, hasTopLevelAwait };
  } catch (cause) {
    const hasSourceImport = code !== withoutSourcePhase(code);
    const remedy = hasSourceImport
      ? '. A simulation cannot run `import source`: use WebAssembly.compile.'
      : '';
    throw new SyntaxError(`${file}: ${(cause as Error).message}${remedy}`, { cause });
  }
}

const awaits = (node: AnyNode): boolean =>
  node.type === 'AwaitExpression' ||
  (node.type === 'ForOfStatement' && node.await) ||
  (node.type === 'VariableDeclaration' && node.kind === 'await using');

function editOf(node: AnyNode, code: string): Edit | undefined {
  if (node.type === 'ImportExpression')
    return [node.start, node.start + 'import'.length, moduleSyntaxReplacements.import];
  if (node.type === 'MetaProperty' && node.meta.name === 'import')
    return [node.start, node.end, moduleSyntaxReplacements.meta];
  if (node.type !== 'CallExpression' && node.type !== 'NewExpression') return undefined;

  const { callee } = node;
  const name = callee.type === 'Identifier' ? callee.name : '';
  const text = (): string => code.slice(callee.end, node.end);
  if (name === 'Function' && /\bimport\(/.test(text()))
    return [callee.start, callee.end, moduleSyntaxReplacements.function];
  // Only an `eval` of an `import()` call is rewritten, because any other `eval` may use the variables in its
  // scope.
  if (name === 'eval' && /^\(\s*.import\(\\?['"]/.test(text()))
    return [callee.start, callee.end, moduleSyntaxReplacements.eval];
  return undefined;
}

/** Applies the edits, padding removed text with spaces so that positions do not move. */
function applyEdits(code: string, edits: readonly Edit[]): string {
  let result = '';
  let offset = 0;
  for (const [start, end, text] of edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])) {
    const [first = '', ...rest] = code.slice(start, end).replace(/[^\n]/g, ' ').split('\n');
    result += code.slice(offset, start) + [text.padEnd(first.length), ...rest].join('\n');
    offset = end;
  }
  return (result + code.slice(offset)).replace(/^#!/, '//');
}

function requestOf(node: AnyNode): ModuleImportRequest {
  const { source } = node as Extract<AnyNode, { type: 'ImportDeclaration' }>;
  const request = {
    specifier: String(source.value),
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
