import { readFileSync } from 'node:fs';
import { type Position, parse } from 'acorn';
import { stripTypes, withoutSourcePhase } from '../../../foundation/typescript/index.ts';
import { describeImportFailure } from '../../../operations/topology/index.ts';
import { displayPath } from '../../workspace.ts';

/**
 * Returns the file and line of an error from linking `entry`, and its message. `suspects` are the files that
 * were loaded, the latest first.
 */
export async function describeLinkError(
  entry: string,
  error: unknown,
  suspects: readonly string[],
): Promise<string> {
  if (typeof error === 'string') return error;
  const folder = process.cwd();

  // Node gives no place for a syntax error in JavaScript, so the files are parsed again to find it.
  const lacksPlace = error instanceof SyntaxError && error.stack?.startsWith('SyntaxError');
  for (const file of lacksPlace ? suspects : []) {
    const place = syntaxErrorIn(file);
    if (place === undefined) continue;
    return `${displayPath(file, folder)}:${place.line}:${place.column + 1} ${place.message}`;
  }
  return describeImportFailure(entry, error, folder);
}

function syntaxErrorIn(file: string): (Position & { readonly message: string }) | undefined {
  if (!/\.m?[jt]s$/.test(file)) return undefined;

  try {
    const text = readFileSync(file, 'utf8');
    const code = withoutSourcePhase(file.endsWith('ts') ? stripTypes(text) : text);
    parse(code, { ecmaVersion: 'latest', sourceType: 'module', allowReturnOutsideFunction: true });
    return undefined;
  } catch (error) {
    // Only the parser's errors have a position. Its message repeats that position at the end.
    const { loc, message } = error as Error & { readonly loc?: Position };
    return loc && { ...loc, message: message.replace(/ \(\d+:\d+\)$/, '') };
  }
}
