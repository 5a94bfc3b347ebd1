import { readFileSync } from 'node:fs';
import { type Node, type Program, parse } from 'acorn';
import { must } from '../../foundation/std/index.ts';
import { stripTypes } from '../../foundation/typescript/index.ts';

/** A source file as a tree whose positions are those of the file as written. */
export interface SourceFile {
  readonly file: string;
  readonly program: Program;
}

/** Returns undefined if the file cannot be read or parsed; the caller then omits the location. */
export function parseSourceFile(file: string): SourceFile | undefined {
  try {
    const source = readFileSync(file, 'utf8');
    // Mode 'strip' puts blanks in place of types, so line and column stay what they were.
    const plain = /\.[cm]?ts$/.test(file) ? stripTypes(source) : source;
    const options = { ecmaVersion: 'latest', sourceType: 'module', locations: true } as const;
    return { file, program: parse(plain, { ...options, allowHashBang: true }) };
  } catch {
    return undefined;
  }
}

export interface SourcePosition {
  /** The line number, from 1. */
  readonly line: number;
  /** The column number, from 1. */
  readonly column: number;
}

export function startPositionOf(node: Node): SourcePosition {
  const { line, column } = must(node.loc, 'the location of a node').start;
  return { line, column: column + 1 };
}
