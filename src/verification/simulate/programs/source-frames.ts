// A line of a build, and above all of a minified bundle, tells its reader little.

import { readFileSync } from 'node:fs';
import { SourceMap, type SourceOrigin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { unescape as unescapeUri } from 'node:querystring';

const bundlerRoot = /^(webpack:\/\/(@[^/]+\/)?[^/]*|turbopack:\/+\[project\])\//;
const position = /(?:\(|at (?:async )?)((?:\/|[A-Z]:\\).*):(\d+):(\d+)\)?$/;

function sourceMapBeside(file: string): SourceMap | undefined {
  try {
    return new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8')));
  } catch {
    return undefined;
  }
}

/** A bundler names its sources from the project's root, and a compiler from the built file. */
function sourcePathOf(builtFile: string, source: string): string {
  if (bundlerRoot.test(source)) return resolve(source.replace(bundlerRoot, ''));
  return resolve(dirname(builtFile), source.replace('file://', ''));
}

/** Returns the function that finds the source position of a stack frame whose file has a `.map` file. */
export function sourceFrameFinder(): (frame: string) => string | undefined {
  const maps = new Map<string, SourceMap | undefined>();

  return (frame) => {
    const [, file, line, column] = position.exec(frame) ?? [];
    // An installed package often has maps, but not their sources.
    if (file === undefined || file.includes('node_modules')) return undefined;

    if (!maps.has(file)) maps.set(file, sourceMapBeside(file));
    const origin: Partial<SourceOrigin> = maps.get(file)?.findOrigin(Number(line), Number(column)) ?? {};
    if (origin.fileName === undefined) return undefined;

    return `${sourcePathOf(file, unescapeUri(origin.fileName))}:${origin.lineNumber}:${origin.columnNumber}`;
  };
}
