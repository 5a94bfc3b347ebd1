import { readFileSync } from 'node:fs';
import type { ImportBinding, ModuleImportsAndExports, ModuleRequest } from './shape.ts';

// This file emulates the kinds of import that bundlers and CommonJS allow, and Node's ES modules do not.

const facadeQuery = '?holdfast-names=';

const commonJsValues: Readonly<Record<string, string>> = {
  require: "process.getBuiltinModule('node:module').createRequire(import.meta.url)",
  __dirname: 'import.meta.dirname',
  __filename: 'import.meta.filename',
};

/**
 * Returns declarations of the CommonJS globals, such as `require`, that the file uses. They add no line
 * break.
 */
export function commonJsPrelude(
  { commonJsNames }: ModuleImportsAndExports,
  isInModulePackage: boolean,
): string {
  if (isInModulePackage) return '';
  return commonJsNames.map((name) => `var ${name} = ${commonJsValues[name]};`).join('');
}

/** A JSON file as a module, with each of its keys as a named export. */
export function jsonFileToModuleSource(text: string, file: string): string {
  const json = text.replace(/^\uFEFF/, '');
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (cause) {
    throw new SyntaxError(`${file}: ${(cause as Error).message}`, { cause });
  }

  const isRecord = typeof value === 'object' && value !== null && !Array.isArray(value);
  const keys = Object.keys(isRecord ? Object(value) : {}).filter((key) => /^(?!default$)[\w$]+$/.test(key));
  return [
    `const value = JSON.parse(${JSON.stringify(json)});`,
    'export default value;',
    ...keys.map((key, index) => `const $${index} = value["${key}"]; export { $${index} as "${key}" };`),
  ].join('\n');
}

export const isCommonJsFacade = (url: string): boolean => url.includes(facadeQuery);

interface Wanted {
  readonly imported: string;
  readonly use: ImportBinding['use'] | 'member';
}

const wantedBy = (binding: ImportBinding): Wanted[] =>
  binding.members?.map((imported) => ({ imported, use: 'member' })) ?? [binding];

/**
 * Node finds a CommonJS module's export names by scanning its source, and misses those of lodash and many
 * others. If the imported names need it, this returns the URL of a facade module that looks them up at run
 * time.
 */
export function commonJsFacadeUrl(
  { url, format }: { readonly url: string; readonly format?: string | null | undefined },
  requests: readonly ModuleRequest[],
): string | undefined {
  const named = requests
    .flatMap(({ bindings }) => bindings)
    .flatMap(wantedBy)
    .filter(({ imported, use }) => use !== 'none' && imported !== 'default' && /^[\w$]+$/.test(imported));
  if (named.length === 0 || !/^file:.*\.[cm]?js$/.test(url)) return undefined;

  const text = format === 'module' ? undefined : readFileSync(new URL(url), 'utf8');
  const isCommonJs =
    text !== undefined && !/(^|;)\s*(export\s*[{*]|export\s+\w|import\s*[{*'"])/m.test(text);
  const doubtful = named.filter(({ imported, use }) =>
    isCommonJs ? !text.includes(`exports.${imported} =`) : use === 'metadata',
  );
  if (doubtful.length === 0) return undefined;

  // `~` marks an imported name that may be missing: a name that the code never reads may be a type, and a
  // namespace member may be absent.
  const names = new Map(doubtful.map(({ imported, use }) => [imported, use === 'value' ? '' : '~']));
  return url + facadeQuery + [...names].map((entry) => entry.join('')).join();
}

export function commonJsFacadeSource(facade: string): string {
  const [url = '', names = ''] = facade.split(facadeQuery);
  const lines = [
    `import * as namespace from ${JSON.stringify(url)};`,
    `export * from ${JSON.stringify(url)};`,
    'export default namespace.default;',
    'const holderOf = (name) => (name in namespace ? namespace : Object(namespace.default));',
  ];

  for (const [index, entry] of names.split(',').entries()) {
    const name = JSON.stringify(entry.replace('~', ''));
    const problem = JSON.stringify(`The module ${url} has no export named ${name}.`);
    if (!entry.endsWith('~'))
      lines.push(`if (!(${name} in holderOf(${name}))) throw new SyntaxError(${problem});`);
    lines.push(`const $${index} = holderOf(${name})[${name}]; export { $${index} as ${name} };`);
  }
  return lines.join('\n');
}
