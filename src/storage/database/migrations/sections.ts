/** Separates the statements of a migration file from those that undo it. */
import { mapSqlSegments, stripSqlLiteralsAndComments } from '../sql-text.ts';

/** A comment that has a line to itself, outside any string, quoted body or parentheses. */
interface CommentLine {
  /** In lower case, without the dashes and other decoration around it. */
  readonly text: string;
  readonly index: number;
}

interface SectionSyntax {
  readonly up: RegExp;
  readonly down: RegExp;
}

/** Comments that only a tool gives a meaning: goose and sql-migrate, dbmate, Play, and MyBatis and tern. */
const directives: SectionSyntax = {
  up: /^(\+(goose|migrate) up( notransaction)?|migrate:up( \w+:\w+)*|!ups)$/,
  down: /^(\+(goose|migrate) down\b|migrate:down\b|!downs$|\/\/ ?@undo$|create above \/ drop below$)/,
};

/** The headings of node-pg-migrate and of the sqlite package. An ordinary comment can begin like them. */
const headings: SectionSyntax = {
  up: /^up( migration| ?($|[:(]|- ))/,
  down: /^down( migration| ?($|[:(]|- ))/,
};
const bareHeadings: SectionSyntax = { up: /^up( migrations?)?:?$/, down: /^down( migrations?)?:?$/ };
const destructiveStatement = /\b(drop|delete from|truncate|rename)\b/;
const possibleDownHeading = /^(down migration|(down|undo|rollback|revert)( migration| script)? ?($|[:(]))/;

const noTransaction = /^(\+goose no transaction|\+migrate up notransaction|migrate:up transaction:false)$/;

/** tern splits a file at this text, even if a statement precedes it on its line. */
export const ternSeparator = '---- create above / drop below ----';

/** sqlx reads its marker only at the start of the file, and tern reads its own for each section. */
function hasSqlxOrTernMarker(text: string): boolean {
  const [up = ''] = text.split(ternSeparator);
  return /^-- no-transaction\s/.test(up) || /^---- tern: disable-tx ----$/m.test(up);
}

export interface UpSections {
  readonly script: string;
  /** The file asks its tool to run it outside a transaction. */
  readonly avoidsTransaction: boolean;
  /** Why it cannot be told what the file is meant to run. */
  readonly refusal: string | undefined;
}

/** `isWhole` says that the file's tool knows no headings. */
export function upSectionsOf(text: string, isWhole = false): UpSections {
  const comments = commentLinesOf(text);
  const has = (pattern: RegExp): boolean => comments.some((comment) => pattern.test(comment.text));
  const avoidsTransaction = has(noTransaction) || hasSqlxOrTernMarker(text);

  if (has(directives.up) || has(directives.down)) {
    const script = withoutDownSections(text, comments, directives);
    const hasVariables = has(/^\+goose envsub on$/) && /\$\{?\w/.test(script);
    const refusal = hasVariables ? "uses goose's ENVSUB: write the values into the file" : undefined;
    return { script, avoidsTransaction, refusal };
  }

  const hasUpHeading = !isWhole && has(headings.up);
  const hasBareDownHeading = !isWhole && has(bareHeadings.down);
  const down = hasBareDownHeading ? bareHeadings.down : headings.down;
  if (hasBareDownHeading || (hasUpHeading && has(down))) {
    const script = withoutDownSections(text, comments, { up: bareHeadings.up, down });
    const heading = comments.find((comment) => down.test(comment.text));
    const isStray = heading !== undefined && mayBeStray(text, heading, script, hasUpHeading);
    return { script, avoidsTransaction, refusal: isStray ? refusalAt(heading) : undefined };
  }

  const unclear = comments.find((comment) => mayBeginUndo(text, comment, hasUpHeading));
  return { script: text, avoidsTransaction, refusal: unclear && refusalAt(unclear) };
}

const refusalAt = ({ text }: CommentLine): string =>
  `may undo itself after the comment "${text}": write "-- migrate:down" there if it does, ` +
  'and otherwise reword the comment';

/** Whether a down heading may be an ordinary comment: it leaves nothing to run, or seems to undo nothing. */
function mayBeStray(text: string, heading: CommentLine, upScript: string, hasUpHeading: boolean): boolean {
  const after = stripSqlLiteralsAndComments(text.slice(heading.index));
  if (after === '') return false;
  if (stripSqlLiteralsAndComments(upScript) === '')
    return !hasUpHeading || !bareHeadings.down.test(heading.text);
  return !hasUpHeading && !heading.text.includes('migration') && !destructiveStatement.test(after);
}

/** Whether a comment that is no heading of a known tool may still have been meant as one. */
function mayBeginUndo(script: string, { text, index }: CommentLine, hasUpHeading: boolean): boolean {
  const answersUpHeading = hasUpHeading && /^down\b/.test(text);
  if (!answersUpHeading && !possibleDownHeading.test(text)) return false;

  const before = stripSqlLiteralsAndComments(script.slice(0, index));
  const after = stripSqlLiteralsAndComments(script.slice(index));
  if (before === '' || after === '') return false;
  return hasUpHeading || destructiveStatement.test(after);
}

function withoutDownSections(
  text: string,
  comments: readonly CommentLine[],
  syntax: SectionSyntax,
): string {
  const sections: string[] = [];
  let start: number | undefined = 0;

  for (const comment of comments) {
    if (start === undefined && syntax.up.test(comment.text)) {
      start = comment.index;
    } else if (start !== undefined && syntax.down.test(comment.text)) {
      sections.push(text.slice(start, comment.index));
      start = undefined;
    }
  }

  if (start !== undefined) sections.push(text.slice(start));
  // The last statement of a section may lack its semicolon.
  return sections.join(';\n');
}

function commentLinesOf(script: string): CommentLine[] {
  const comments: CommentLine[] = [];
  let index = 0;
  let depth = 0;

  const onCode = (code: string): string => {
    depth += code.split('(').length - code.split(')').length;
    index += code.length;
    return '';
  };
  const onQuoted = (part: string): string => {
    const isComment = part.startsWith('--') && depth <= 0;
    const beginsLine = isComment && script.slice(script.lastIndexOf('\n', index) + 1, index).trim() === '';
    if (beginsLine || part.trimEnd() === ternSeparator) {
      const text = part.replaceAll(/^[-=*#\s]+|[-=*#\s]+$/g, '').replaceAll(/\s+/g, ' ');
      comments.push({ text: text.toLowerCase(), index });
    }
    index += part.length;
    return '';
  };

  mapSqlSegments(script, onCode, onQuoted);
  return comments;
}
