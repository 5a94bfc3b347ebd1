import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { describeError } from '../../foundation/std/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';
import { type Problem, pathText } from './problem.ts';
import { checkTopology, type ResolveOptions } from './resolve.ts';
import type { Topology } from './topology.ts';

/** @internal */
export type LoadedTopology =
  | { readonly ok: true; readonly topology: Topology }
  /**
   * Each line gives `file:line:column`, the problem and the remedy. `asked` means that the config is valid
   * but lacks the requested systems.
   */
  | { readonly ok: false; readonly asked?: boolean; readonly lines: readonly string[] };

/**
 * Reads, validates and resolves a config file. Locations are shown relative to the folder `from`.
 * @internal
 */
export async function loadTopology(
  file: string,
  options: ResolveOptions & { readonly from?: string | undefined } = {},
): Promise<LoadedTopology> {
  const from = options.from ?? process.cwd();
  enableTypeScript();

  let config: unknown;
  try {
    config = (await import(pathToFileURL(file).href)).default;
  } catch (error) {
    return { ok: false, lines: [await describeImportFailure(file, error, from)] };
  }
  if (config === undefined) {
    const hint = 'write `export default defineConfig({ systems: [...] })`';
    return { ok: false, lines: [`${shown(file, from)}: has no default export: ${hint}`] };
  }

  const resolution = checkTopology(config, options);
  if (!resolution.ok) {
    const { problems } = resolution;
    if (problems.every((problem) => problem.asked)) {
      return { ok: false, asked: true, lines: problems.map(({ message }) => message) };
    }
    return { ok: false, lines: await describeProblems(file, problems, from) };
  }

  const { systems, processes } = resolution.topology;
  const missing = new Map<string, Problem>();
  for (const { service, main, program } of processes) {
    const module = program?.module;
    const entry = module === undefined ? fileURLToPath(main) : resolve(dirname(file), module);
    if (existsSync(entry)) continue;
    const index = systems.findIndex(({ services }) => services.includes(service));
    const inSystem = index < 0 ? [service, 'main'] : ['systems', index, 'services', service, 'main'];
    const path = module === undefined ? inSystem : ['services', service, 'module'];
    missing.set(service, { path, message: `there is no file ${shown(entry, from)}` });
  }

  if (missing.size === 0) return resolution;
  return { ok: false, lines: await describeProblems(file, [...missing.values()], from) };
}

/** Returns one line for each problem, with its position in the source as far as that can be found. */
async function describeProblems(
  file: string,
  problems: readonly Problem[],
  from: string,
): Promise<string[]> {
  // The parser is loaded only on errors, because it costs start-up time.
  const { locateConfigPathInSource } = await import('./locate.ts');
  return problems.map(({ path, atKey, message }) => {
    const place = locateConfigPathInSource(file, path, atKey);
    const at = place.position === undefined ? '' : `:${place.position.line}:${place.position.column}`;
    const what = pathText(place.path);
    return `${shown(place.file, from)}${at} ${what === '' ? '' : `${what}: `}${message}`;
  });
}

/**
 * Returns Node's message, prefixed with a location. A syntax error has the location on the first line of its
 * stack, with a caret below. A runtime error has it in its first frame. A missing module names only the
 * importing file, which is searched for the import.
 */
async function describeImportFailure(file: string, error: unknown, from: string): Promise<string> {
  const message = describeError(error).split('\n')[0] ?? '';
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  if (message === 'Cannot use import statement outside a module') {
    const hint = 'put "type": "module" into package.json, or name the file .mts';
    return `${shown(file, from)}: ${message}: ${hint}`;
  }
  const syntax = /^(?:(file:\/\/\S+)|(\/.+|[A-Z]:\\.+)):(\d+)\n[\s\S]*?\n( *)\^/.exec(stack);
  if (error instanceof SyntaxError && syntax !== null) {
    const [, url, path, line, indent] = syntax;
    const place = url === undefined ? String(path) : fileURLToPath(url);
    return `${shown(place, from)}:${line}:${(indent ?? '').length + 1} ${message}`;
  }
  const missing = /^Cannot find (?:module|package) '(.+?)' imported from (.+)$/.exec(message);
  if (missing !== null) return describeMissing(String(missing[1]), String(missing[2]), message, from);
  // A stack frame has a file path if a source map has translated it, and a file URL otherwise.
  const framePlace = /[( ](file:\/\/[^\s()]+|(?:\/|[A-Z]:\\)[^\n()]+):(\d+):(\d+)\)?$/m;
  const [, origin, line, column] = framePlace.exec(stack.slice(stack.indexOf('\n    at '))) ?? [];
  if (origin !== undefined) {
    const path = origin.startsWith('file:') ? fileURLToPath(origin) : origin;
    const place = `${shown(path, from)}:${line}:${column}`;
    return `${place} throws: ${message}`;
  }
  return `${shown(file, from)} throws: ${message}`;
}

async function describeMissing(target: string, importer: string, message: string, from: string) {
  const { importsOf } = await import('./locate.ts');
  const origin = importer.startsWith('file:') ? fileURLToPath(importer) : importer;
  const absolute = target.startsWith('/') || /^[A-Z]:\\/.test(target);
  const wanted = importsOf(origin).find(({ specifier }) => {
    if (absolute) return specifier.startsWith('.') && resolve(origin, '..', specifier) === target;
    return specifier === target || specifier.startsWith(`${target}/`);
  });
  if (wanted === undefined) return `${shown(origin, from)} ${message}`;
  const { position, specifier } = wanted;
  const hint = absolute
    ? 'there is no such file'
    : 'there is no such package: npm install it, or correct it';
  return `${shown(origin, from)}:${position.line}:${position.column} import '${specifier}': ${hint}`;
}

/** Formats a path for display: relative if it is inside `from`. */
function shown(file: string, from: string): string {
  const short = relative(from, file);
  return short.startsWith('..') || short === '' ? file : short;
}
