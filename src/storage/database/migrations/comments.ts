/** Finds the comments of a migration file that could mark a section, or hide a statement. */
import { mapSqlSegments } from '../sql-text.ts';
import { statementSpansOf } from './statements.ts';

/** A one-line comment that has the line to itself, outside any string, quoted body or parentheses. */
export interface CommentLine {
  readonly written: string;
  /** As written, but in lower case and with single spaces. Tools match their directives against this. */
  readonly line: string;
  /** The line without the dashes and other decoration around it. */
  readonly text: string;
  readonly index: number;
}

/** tern splits a file at this text, even if a statement precedes it on its line. */
export const ternSeparator = '---- create above / drop below ----';

export function commentLinesOf(script: string): CommentLine[] {
  const comments: CommentLine[] = [];
  let index = 0;
  let depth = 0;

  const onCode = (code: string): string => {
    depth += code.split('(').length - code.split(')').length;
    index += code.length;
    return '';
  };
  const onQuoted = (part: string): string => {
    const isComment = /^--|^\/\*\s*.*\s*\*\/$/.test(part) && depth <= 0;
    const beginsLine = isComment && script.slice(script.lastIndexOf('\n', index) + 1, index).trim() === '';
    if (beginsLine || part.trimEnd() === ternSeparator) {
      const line = part.toLowerCase().replaceAll(/\s+/g, ' ').trim();
      const text = line.replace(/^\/\*(.*)\*\/$/, '$1').replaceAll(/^[-=*# ]+|[-=*# ]+$/g, '');
      comments.push({ written: part.trim(), line, text, index });
    }
    index += part.length;
    return '';
  };

  mapSqlSegments(script, onCode, onQuoted);
  return comments;
}

/** Returns each line of what stands between the statements of a script. */
export function linesBetweenStatementsOf(script: string): Pick<CommentLine, 'written' | 'index'>[] {
  const spans = statementSpansOf(script);
  return spans.slice(0, -1).flatMap(({ end }, index) => {
    const lines = script.slice(end, spans[index + 1]?.start).split('\n');
    return lines.map((line) => ({ written: line.replace(/^[\s;]+/, '').trimEnd(), index: end }));
  });
}

/**
 * PostgreSQL nests block comments, but a file is split as on SQLite, where the first closing mark ends one.
 * `script` is the part of the file's `text` that runs.
 */
export function nestedCommentRefusalOf(script: string, text: string): string | undefined {
  const nesting: string[] = [];
  mapSqlSegments(script, String, (part) => {
    if (part.startsWith('/*') && part.includes('/*', 2)) nesting.push(part);
    return '';
  });
  const [comment] = nesting;
  if (comment === undefined) return undefined;

  const line = text.slice(0, text.indexOf(comment) + comment.indexOf('/*', 2)).split('\n').length;
  return (
    `has "/*" inside a block comment on line ${line}, where PostgreSQL begins a second comment: ` +
    'comment those lines out with "--"'
  );
}
