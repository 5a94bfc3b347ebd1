/** Cuts a file at its tool's exact undo marker, or at a pair of headings. Others only raise doubt. */
import { stripSqlLiteralsAndComments } from '../sql-text.ts';
import { type CommentLine, commentLinesOf, linesBetweenStatementsOf } from './comments.ts';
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

const isUpHeading = (comment: CommentLine): boolean => isHeading(comment, 'up');

interface HeadingPair {
  readonly down: CommentLine;
  readonly upScript: string;
  readonly downScript: string;
}

/** Finds each "down" heading that has a statement between it and an "up" heading above. */
function headingPairsOf(text: string, comments: readonly CommentLine[]): HeadingPair[] {
  // A tool that has directives reads every heading as an ordinary comment.
  if (comments.some(directives.isUp)) return [];

  const headings = comments.filter((comment) => isUpHeading(comment) || isHeading(comment, 'down'));
  return headings.flatMap((down, index) => {
    const above = headings[index - 1];
    if (isUpHeading(down) || above === undefined || !isUpHeading(above)) return [];

    const upScript = text.slice(above.index, down.index);
    const downScript = text.slice(down.index, headings.slice(index).find(isUpHeading)?.index);
    return hasStatements(upScript) ? { down, upScript, downScript } : [];
  });
}

/** Leaves out the second half of each pair of headings. */
export function withoutPairedSections(text: string): string {
  const comments = commentLinesOf(text);
  const downs = headingPairsOf(text, comments).map(({ down }) => down);
  return withoutUndoSections(text, comments, { isUp: isUpHeading, isDown: (each) => downs.includes(each) });
}

/** Returns the "down" heading of a pair that may be a coincidence. */
export const doubtfulHeadingOf = (text: string): CommentLine | undefined =>
  headingPairsOf(text, commentLinesOf(text)).find((pair) => isDoubtfulPair(pair.upScript, pair.downScript))
    ?.down;

/** Only a change of the schema shows that a pair is no coincidence, as a count of up and down votes is. */
export function isDoubtfulPair(upScript: string, downScript: string): boolean {
  const isClear = hasCommand(upScript, 'create|alter') && hasCommand(downScript, 'drop|alter');
  return !isClear && hasStatements(downScript);
}

function hasCommand(script: string, commands: string): boolean {
  return migrationStatementsOf(script).some((statement) => {
    const outline = stripSqlLiteralsAndComments(statement);
    // The outline lacks the body of a DO block.
    if (outline.startsWith('do ')) return new RegExp(`\\b(${commands})\\s`, 'i').test(statement);
    return new RegExp(`^(${commands}) `).test(outline);
  });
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

/** Other forms of these words count too, but not "undocumented". */
const mentionsUndo = /(?<!\p{L})(undo(?![cu])|revert|roll(ing)?[\s_-]*back|downgrad)/iu;

/** pg_dump names each object above its statement, and a table may be called `undo_log`. */
const pgDumpHeading = /^-- (Data for )?Name: .*; Type: /;

/** Returns a line of a comment between two statements that speaks of undoing, anywhere in its text. */
export function undoNoteOf(script: string): string | undefined {
  if (!mentionsUndo.test(script)) return undefined;

  return linesBetweenStatementsOf(script)
    .filter(({ written }) => mentionsUndo.test(written) && !pgDumpHeading.test(written))
    .find((line) => isBetweenStatements(script, line))?.written;
}

export const isBetweenStatements = (script: string, { index }: Pick<CommentLine, 'index'>): boolean =>
  hasStatements(script.slice(0, index)) && hasStatements(script.slice(index));
