/** Cuts a file at its tool's exact undo marker, or at a pair of headings. Others only raise doubt. */
import { type CommentLine, commentLinesOf } from './comments.ts';
import { undoWords, weakUndoWords } from './file-names.ts';
import { migrationStatementsOf } from './script.ts';

interface Markers {
  isUp(comment: CommentLine): boolean;
  isDown(comment: CommentLine): boolean;
}

const upDirective = /^-- ?(\+(goose|migrate) up( notransaction)?|migrate:up( \w+:\w+)*|[- ]*!ups)\W*$/;
const downDirectives = [
  /^-- ?(\+(goose|migrate) down( notransaction)?|migrate:down( \w+:\w+)*)\W*$/,
  /^-- ?([- ]*!downs|\/\/ ?@undo)\W*$/,
  /^---- create above \/ drop below ----/,
];

/** Lines that only a tool gives a meaning: goose and sql-migrate, dbmate, Play, and MyBatis and tern. */
const directives: Markers = {
  isUp: ({ line }) => upDirective.test(line),
  isDown: ({ line }) => downDirectives.some((directive) => directive.test(line)),
};

/** The headings of node-pg-migrate and of the sqlite package. People write them too, so only pairs count. */
const headingPairs: readonly Markers[] = [
  {
    isUp: ({ line }) => /^--[- ]*up migration[- ]*$/.test(line),
    isDown: ({ line }) => /^--[- ]*down migration[- ]*$/.test(line),
  },
  { isUp: ({ written }) => written === '-- Up', isDown: ({ written }) => written === '-- Down' },
];

/** A prefix such as `+goose` or `migrate:` is passed over, so that a misspelled directive raises doubt. */
const opensWithUndoWord = new RegExp(String.raw`^\W*(\+\w+\W+|migrat\w+\W+)?(${undoWords.join('|')})\b`);

export const hasStatements = (script: string): boolean => migrationStatementsOf(script).length > 0;

/** Returns the text without its undo sections. `isWhole` says that the file's tool knows no headings. */
export function upScriptOf(text: string, isWhole: boolean): string {
  const comments = commentLinesOf(text);
  if (comments.some(directives.isDown)) return withoutUndoSections(text, comments, directives);
  if (isWhole) return text;

  const headings = headingPairs.find(({ isUp, isDown }) => comments.some(isUp) && comments.some(isDown));
  if (headings === undefined) return text;

  // Headings without a statement between them describe the file.
  const script = withoutUndoSections(text, comments, headings);
  return hasStatements(script) ? script : text;
}

/** Letter case and separators do not matter in a heading. */
const headingOf = ({ text }: CommentLine): string => text.match(/[\p{L}\p{N}]+/gu)?.join(' ') ?? '';

const isHeading = (comment: CommentLine, direction: 'up' | 'down'): boolean =>
  [direction, `${direction} migration`, `migration ${direction}`, `migrate ${direction}`].includes(
    headingOf(comment),
  );

/** Leaves out what follows a "down" heading, if a statement stands between it and an "up" heading above. */
export function withoutPairedSections(text: string): string {
  const comments = commentLinesOf(text);
  // A tool that has directives reads every heading as an ordinary comment.
  if (comments.some(directives.isUp)) return text;

  const isUp = (comment: CommentLine): boolean => isHeading(comment, 'up');
  const headings = comments.filter((comment) => isUp(comment) || isHeading(comment, 'down'));
  const isDown = (heading: CommentLine): boolean => {
    const above = headings[headings.indexOf(heading) - 1];
    const followsUp = !isUp(heading) && above !== undefined && isUp(above);
    return followsUp && hasStatements(text.slice(above.index, heading.index));
  };
  return withoutUndoSections(text, headings, { isUp, isDown });
}

function withoutUndoSections(text: string, comments: readonly CommentLine[], markers: Markers): string {
  const sections: string[] = [];
  let start: number | undefined = 0;

  for (const comment of comments) {
    if (start === undefined && markers.isUp(comment)) {
      start = comment.index;
    } else if (start !== undefined && markers.isDown(comment)) {
      sections.push(text.slice(start, comment.index));
      start = undefined;
    }
  }

  if (start !== undefined) sections.push(text.slice(start));
  // The last statement of a section may lack its semicolon.
  return sections.join(';\n');
}

/** Finds a comment that suggests an undo section, and has statements on both sides. */
export const doubtfulCommentOf = (script: string): CommentLine | undefined =>
  commentLinesOf(script)
    .filter((comment) => opensWithUndoWord.test(comment.text) || weakUndoWords.includes(headingOf(comment)))
    .find((comment) => isBetweenStatements(script, comment));

export const isBetweenStatements = (script: string, { index }: CommentLine): boolean =>
  hasStatements(script.slice(0, index)) && hasStatements(script.slice(index));
