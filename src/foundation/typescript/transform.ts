import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import type * as Swc from '@swc/wasm';
import { compilerOptionsOf, usesLegacyClassFields } from './tsconfig.ts';

/** The options of SWC that the file's tsconfig implies. */
export function transformOptionsOf(file: string): object {
  const options = compilerOptionsOf(file);
  const hasLegacyDecorators = options.experimentalDecorators === true;
  const react =
    options.jsx === 'react'
      ? { runtime: 'classic', pragma: options.jsxFactory, pragmaFrag: options.jsxFragmentFactory }
      : { runtime: 'automatic', importSource: options.jsxImportSource };

  return {
    // The full URL is used, because a relative path in the source map would be resolved against the file's
    // own folder.
    sourceFileName: pathToFileURL(file).href,
    filename: file,
    swcrc: false,
    isModule: 'unknown',
    sourceMaps: 'inline',
    jsc: {
      target: 'es2024',
      parser: { syntax: 'typescript', tsx: file.endsWith('x'), decorators: true },
      keepClassNames: true,
      experimental: { keepImportAttributes: true },
      transform: {
        ...(hasLegacyDecorators ? { legacyDecorator: true } : { decoratorVersion: '2023-11' }),
        decoratorMetadata: hasLegacyDecorators && options.emitDecoratorMetadata === true,
        useDefineForClassFields: !usesLegacyClassFields(file),
        react: { ...react, throwIfNamespace: false },
      },
    },
  };
}

/** Returns JavaScript with an inline source map. */
export function transformTypeScript(file: string, source: string, options: object): string {
  const swc: typeof Swc = createRequire(import.meta.url)('@swc/wasm');
  try {
    return swc.transformSync(source, options).code;
  } catch (report) {
    throw syntaxError(file, source, stripVTControlCharacters(String(report)));
  }
}

/**
 * Turns SWC's report into an error whose stack begins as Node's do: the position, the source line and a
 * caret.
 */
function syntaxError(file: string, source: string, report: string): SyntaxError {
  const message = /^\s*[x×] (.*)/m.exec(report)?.[1] ?? report.trim();
  const [, line, text, indent] = /^ *(\d+) [|│] (.*)\n *[:·] ([^^\n]*)\^/m.exec(report) ?? [];
  const reported = line === undefined ? file : `${file}:${line}\n${text}\n${indent}^`;
  // SWC marks no place if the file ends too early, as when a closing brace is missing.
  const place = line === undefined && message.includes('<eof>') ? placeOfEnd(file, source) : reported;

  const error = new SyntaxError(message);
  error.stack = `${place}\n\nSyntaxError: ${message}`;
  return error;
}

function placeOfEnd(file: string, source: string): string {
  const lines = source.trimEnd().split('\n');
  const text = lines.at(-1) ?? '';
  return `${file}:${lines.length}\n${text}\n${' '.repeat(text.length)}^`;
}
