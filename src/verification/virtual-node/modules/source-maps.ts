import { findSourceMap, SourceMap, type SourceOrigin } from 'node:module';

// Matches an inline source map. Node applies source maps only to modules that it has loaded itself.

const inlineMap = /\/\/# sourceMappingURL=data:application\/json;base64,([\w+/=]+)\s*$/;
const frame = /(?<=\(|at (?:async )?)((?:\/|[A-Z]:\\)[^\n]*?):(\d+):(\d+)(?=\)?$)/gm;

const maps = new Map<string, SourceMap>();

/**
 * If `code` contains an inline source map, makes later stack traces report the file's original source lines.
 */
export function registerInlineSourceMap(file: string, code: string): void {
  const encoded = inlineMap.exec(code)?.[1];
  if (encoded === undefined) return;

  maps.set(file, new SourceMap(JSON.parse(Buffer.from(encoded, 'base64').toString())));
  installSourceMapStackFormatter();
}

const formatStack = Error.prepareStackTrace;

/**
 * Call this for each seed's run, because the end of a run restores the stack trace formatter that was
 * installed at its start.
 */
export function installSourceMapStackFormatter(): void {
  if (maps.size > 0 && Error.prepareStackTrace === formatStack) Error.prepareStackTrace = formatMappedStack;
}

function formatMappedStack(error: Error, frames: NodeJS.CallSite[]): string {
  return String(formatStack(error, frames)).replaceAll(frame, (text, file, line, column) => {
    const isMappedByNode = findSourceMap(file) !== undefined;
    if (isMappedByNode) return text;

    const origin: Partial<SourceOrigin> = maps.get(file)?.findOrigin(Number(line), Number(column)) ?? {};
    return origin.lineNumber !== undefined ? `${file}:${origin.lineNumber}:${origin.columnNumber}` : text;
  });
}
