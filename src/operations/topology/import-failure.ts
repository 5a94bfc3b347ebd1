import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeError } from '../../foundation/std/index.ts';

/**
 * Returns Node's message, prefixed with a location. A syntax error has the location on the first line of its
 * stack, with a caret below. A runtime error has it in its first frame. A missing module names only the
 * importing file, which is searched for the import.
 * @internal
 */
export async function describeImportFailure(file: string, error: unknown, from: string): Promise<string> {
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

async function describeMissing(
  target: string,
  importer: string,
  message: string,
  from: string,
): Promise<string> {
  const { importsOf } = await import('./locate.ts');
  const origin = importer.startsWith('file:') ? fileURLToPath(importer) : importer;
  const absolute = target.startsWith('/') || /^[A-Z]:\\/.test(target);
  const wanted = importsOf(origin).find(({ specifier }) => {
    if (absolute) return specifier.startsWith('.') && resolve(origin, '..', specifier) === target;
    return specifier === target || specifier.startsWith(`${target}/`);
  });
  if (wanted === undefined) return `${shown(origin, from)} ${message}`;
  const { position, specifier } = wanted;
  const hint = absolute ? 'there is no such file' : 'there is no such package: install it, or correct it';
  return `${shown(origin, from)}:${position.line}:${position.column} import '${specifier}': ${hint}`;
}

/** Formats a path for display: relative if it is inside `from`. */
export function shown(file: string, from: string): string {
  const short = relative(from, file);
  return short.startsWith('..') || short === '' ? file : short;
}
