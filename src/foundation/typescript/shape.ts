import { createRequire } from 'node:module';
import type * as Acorn from 'acorn';

/** What a module imports and exports, with their positions in its JavaScript. */
export interface ModuleImportsAndExports {
  readonly hasModuleSyntax: boolean;
  /** Whether the code refers to `module` or `exports`, through which a CommonJS file exports values. */
  readonly usesCommonJsExports: boolean;
  /** Whether it has `import.meta`, `import source` or a top-level `await`. */
  readonly needsEsModule: boolean;
  /** The specifiers of all its `import` and `export ... from` statements. */
  readonly specifiers: readonly string[];
  readonly requests: readonly ModuleRequest[];
  /** The exported names that the module itself defines. */
  readonly exports: readonly string[];
  /** The specifiers of its `export * from`. */
  readonly exportsAllOf: readonly string[];
  /**
   * Those of `require`, `__dirname` and `__filename` that the module uses, and neither declares nor tests
   * for.
   */
  readonly commonJsNames: readonly string[];
  /** Whether the default export is a name that the module does not declare, and so may be a type. */
  readonly exportsUndeclared: boolean;
  readonly hasClassFields: boolean;
}

/** An `import` or `export ... from` statement with a list of names, which may be empty. */
export interface ModuleRequest {
  readonly specifier: string;
  readonly range: SourceRange;
  readonly bindings: readonly ImportBinding[];
}

export interface ImportBinding {
  /** The name in the other module, or `*`. */
  readonly imported: string;
  /**
   * - `value`: the code reads it, or it is a whole module that is imported for its effects.
   * - `metadata`: only the metadata of decorators reads it, which allows for its absence.
   * - `export`: it is only exported again.
   * - `none`: only types mention it.
   */
  readonly use: 'value' | 'metadata' | 'export' | 'none';
  readonly exportedAs: readonly string[];
  /** For `import * as name`, the properties that the code reads from it. */
  readonly members?: readonly string[];
  /** The source ranges of this binding in import and export lists. */
  readonly ranges: readonly SourceRange[];
}

export type SourceRange = readonly [start: number, end: number];

interface Uses {
  readonly values: Set<string>;
  readonly metadata: Set<string>;
  /** Expressions such as `name.member`. */
  readonly members: [name: string, member: string][];
  /** The operands of `typeof`. */
  readonly tested: Set<string>;
  /** The types of all nodes. */
  readonly kinds: Set<string>;
  readonly source: string;
  readonly exportLists: readonly Acorn.ExportSpecifier[];
}

const nameOf = (node: Acorn.Identifier | Acorn.Literal): string =>
  'name' in node ? node.name : String(node.value);

const rangeOf = ({ start, end }: Acorn.Node): SourceRange => [start, end];

/** Throws a `SyntaxError` unless `code` is JavaScript. `source` is the TypeScript that it came from. */
export function parseImportsAndExports(code: string, source: string): ModuleImportsAndExports {
  const { body, sourceType } = parse(withoutSourcePhase(code));
  const isSourceImport = ({ type, start, end }: Acorn.Node): boolean => {
    const text = type === 'ImportDeclaration' ? code.slice(start, end) : '';
    return text !== withoutSourcePhase(text);
  };
  const exportLists = body.flatMap((node) =>
    node.type === 'ExportNamedDeclaration' && !node.source ? node.specifiers : [],
  );
  const uses: Uses = {
    values: new Set(),
    metadata: new Set(),
    members: [],
    tested: new Set(),
    kinds: new Set(),
    source,
    exportLists,
  };
  for (const node of body) collectNames(node, uses.values, uses);

  const requests = body.flatMap((node) =>
    isSourceImport(node) ? [] : (requestOf(node, code, uses) ?? []),
  );
  const forwarded = requests.flatMap(({ bindings }) => bindings.flatMap(({ exportedAs }) => exportedAs));
  const declared = body.flatMap(namesDeclaredBy);
  const hasStatement = body.some(({ type }) => /^(Import|Export)/.test(type));
  return {
    hasModuleSyntax: hasStatement || (sourceType === 'module' && !isScript(code)),
    usesCommonJsExports: uses.values.has('module') || uses.values.has('exports'),
    needsEsModule: body.some((node) => isSourceImport(node) || hasEsModuleExpression(node, true)),
    specifiers: body.flatMap((node) => ('source' in node && node.source ? String(node.source.value) : [])),
    requests,
    exports: body.flatMap(exportedBy).filter((name) => !forwarded.includes(name)),
    exportsAllOf: body.flatMap((node) =>
      node.type === 'ExportAllDeclaration' && !node.exported ? [String(node.source.value)] : [],
    ),
    exportsUndeclared: body.some(
      (node) =>
        node.type === 'ExportDefaultDeclaration' &&
        node.declaration.type === 'Identifier' &&
        !declared.includes(node.declaration.name),
    ),
    hasClassFields: uses.kinds.has('PropertyDefinition'),
    commonJsNames: ['require', '__dirname', '__filename'].filter(
      (name) => uses.values.has(name) && !declared.includes(name) && !uses.tested.has(name),
    ),
  };
}

const sourcePhase =
  /(?<=\bimport\s+)source(?=\s+[\p{ID_Continue}$]+\s+from\b)|(?<=\bimport)\.source(?=\s*\()/gu;

/**
 * Puts blanks in place of the `source` in `import source name from` and `import.source()`, which Acorn cannot
 * parse. The result is for parsing only.
 */
export const withoutSourcePhase = (code: string): string =>
  code.replace(sourcePhase, (word) => ' '.repeat(word.length));

function parseAs(sourceType: 'module' | 'commonjs', code: string): Acorn.Program {
  const acorn: typeof Acorn = createRequire(import.meta.url)('acorn');
  return acorn.parse(code, { ecmaVersion: 'latest', sourceType, allowHashBang: true });
}

function parse(code: string): Acorn.Program {
  try {
    return parseAs('module', code);
  } catch (error) {
    if (isScript(code)) return parseAs('commonjs', code);
    throw error;
  }
}

/** Whether the code parses as a script, which has no `import.meta` and no top-level `await`. */
function isScript(code: string): boolean {
  try {
    parseAs('commonjs', code);
    return true;
  } catch {
    return false;
  }
}

/**
 * Adds each identifier that may be a variable to `names`. Scopes are ignored, so an import may be kept
 * unnecessarily but is never dropped wrongly.
 */
function collectNames(node: Acorn.AnyNode, names: Set<string>, uses: Uses): void {
  if (node.type === 'ImportDeclaration' || node.type === 'ExportSpecifier') return;
  uses.kinds.add(node.type);
  if (node.type === 'Identifier') names.add(node.name);
  if (node.type === 'MemberExpression' && node.object.type === 'Identifier' && !node.computed) {
    uses.members.push([node.object.name, Object(node.property).name]);
  }
  if (node.type === 'UnaryExpression' && node.operator === 'typeof')
    uses.tested.add(Object(node.argument).name);

  const isMetadata = node.type === 'CallExpression' && Object(node.callee).name === '_ts_metadata';
  const hasPlainKey = 'computed' in node && !node.computed;
  for (const [field, value] of Object.entries(node)) {
    if (hasPlainKey && (field === 'key' || field === 'property')) continue;
    for (const child of [value].flat()) {
      if (typeof child?.type === 'string') collectNames(child, isMetadata ? uses.metadata : names, uses);
    }
  }
}

function hasEsModuleExpression(node: Acorn.AnyNode, isTopLevel: boolean): boolean {
  if (node.type === 'MetaProperty') return node.meta.name === 'import';

  const awaits =
    node.type === 'AwaitExpression' ||
    (node.type === 'ForOfStatement' && node.await) ||
    (node.type === 'VariableDeclaration' && node.kind === 'await using');
  if (isTopLevel && awaits) return true;

  const staysTopLevel = isTopLevel && !node.type.includes('Function');
  const children = Object.values(node).flat();
  return children.some(
    (child) => typeof child?.type === 'string' && hasEsModuleExpression(child, staysTopLevel),
  );
}

function requestOf(node: Acorn.AnyNode, code: string, uses: Uses): ModuleRequest | undefined {
  if (node.type === 'ExportNamedDeclaration' && node.source) {
    const bindings = node.specifiers.map(
      (each): ImportBinding => ({
        imported: nameOf(each.local),
        use: 'export',
        exportedAs: [nameOf(each.exported)],
        ranges: [rangeOf(each)],
      }),
    );
    return { specifier: String(node.source.value), range: rangeOf(node), bindings };
  }
  if (node.type !== 'ImportDeclaration') return undefined;

  const isForEffects =
    node.specifiers.length === 0 && !code.slice(node.start, node.source.start).includes('{');
  if (isForEffects) return undefined;
  const bindings = node.specifiers.map((each) => bindingOf(each, uses));
  return { specifier: String(node.source.value), range: rangeOf(node), bindings };
}

function bindingOf(node: Acorn.ImportDeclaration['specifiers'][number], uses: Uses): ImportBinding {
  const { name } = node.local;
  const exports = uses.exportLists.filter(({ local }) => nameOf(local) === name);
  const wholeModule = node.type === 'ImportDefaultSpecifier' ? 'default' : '*';
  const isNeverMentioned = (): boolean =>
    uses.source.split(/[^\w$]+/).filter((word) => word === name).length < 2;

  const useOf = (): ImportBinding['use'] => {
    if (uses.values.has(name)) return 'value';
    if (uses.metadata.has(name)) return 'metadata';
    if (exports.length > 0) return 'export';
    return node.type !== 'ImportSpecifier' && isNeverMentioned() ? 'value' : 'none';
  };
  return {
    imported: node.type === 'ImportSpecifier' ? nameOf(node.imported) : wholeModule,
    use: useOf(),
    exportedAs: exports.map(({ exported }) => nameOf(exported)),
    ...(node.type === 'ImportNamespaceSpecifier' && {
      members: uses.members.flatMap(([object, member]) => (object === name ? member : [])),
    }),
    ranges: [node, ...exports].map(rangeOf),
  };
}

function exportedBy(node: Acorn.AnyNode): string[] {
  if (node.type === 'ExportDefaultDeclaration') return ['default'];
  if (node.type === 'ExportAllDeclaration') return node.exported ? [nameOf(node.exported)] : [];
  if (node.type !== 'ExportNamedDeclaration') return [];
  return [...namesDeclaredBy(node.declaration), ...node.specifiers.map(({ exported }) => nameOf(exported))];
}

/** The names that a declaration or a pattern introduces. */
export function namesDeclaredBy(node: Acorn.AnyNode | null | undefined): string[] {
  switch (node?.type) {
    case 'Identifier':
      return [node.name];
    case 'ImportDeclaration':
      return node.specifiers.map(({ local }) => local.name);
    case 'ExportNamedDeclaration':
      return namesDeclaredBy(node.declaration);
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => namesDeclaredBy(id));
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return namesDeclaredBy(node.id);
    case 'ObjectPattern':
      return node.properties.flatMap((each) =>
        namesDeclaredBy(each.type === 'Property' ? each.value : each),
      );
    case 'ArrayPattern':
      return node.elements.flatMap(namesDeclaredBy);
    case 'AssignmentPattern':
      return namesDeclaredBy(node.left);
    case 'RestElement':
      return namesDeclaredBy(node.argument);
    default:
      return [];
  }
}
