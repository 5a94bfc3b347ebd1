/**
 * Separates the statements of a migration file from those that undo it. The file is cut at a tool's own
 * markers. A comment that only resembles one is weighed against the effect of the statements below it.
 */
import { type CommentLine, commentLinesOf } from '../comments.ts';
import { effectOf, exceeds, type ScriptEffect, selfUndoOf } from './effects.ts';

/** Lines that only a tool gives a meaning: goose and sql-migrate, dbmate, Play, and MyBatis and tern. */
const upDirective = /^-- ?(\+(goose|migrate) up( notransaction)?|migrate:up( \w+:\w+)*|[- ]*!ups)\W*$/;
const downDirectives = [
  /^-- ?(\+(goose|migrate) down( notransaction)?|migrate:down( \w+:\w+)*)\W*$/,
  /^-- ?([- ]*!downs|\/\/ ?@undo)\W*$/,
  /^---- create above \/ drop below ----/,
];

/** The headings of node-pg-migrate and of the sqlite package, which may be decorated. */
const upHeading = /^up( migrations?)?:?$/;
const downHeading = /^down( migrations?)?:?$/;

/** Holdfast 0.4.0 cut a file at a line that begins like this, whatever followed. It must not change. */
export const formerDownMarker = /^--\s*(migrate:down|\+goose down|\+migrate down|down migration)\b/im;

const looseUpMarker = /^(up( migration| ?($|[:(]|- ))|\+(goose|migrate) up\b|migrate:up\b)/;
const looseDownDirective =
  /^(\+\w+ down|migrate:down|!downs)\b|^(\w+: ?|migrat\w+\W+)down$|^create above \/ drop below/;
const undoHeading = /^\W*(down(grade)?|undo|rollback|revert|reverse)( migration| script)?\W*$/;
const undoLabel = /^(down migration|(down|undo|rollback|revert)( script)? ?[:(])/;

export interface UpSections {
  readonly script: string;
  /** Why it cannot be told what the file is meant to run. */
  readonly refusal: string | undefined;
}

interface CommentedScript {
  readonly text: string;
  readonly comments: readonly CommentLine[];
}

const commented = (text: string): CommentedScript => ({ text, comments: commentLinesOf(text) });

const effectBelow = ({ text }: CommentedScript, { index }: CommentLine): ScriptEffect =>
  effectOf(text.slice(index), text.slice(0, index));

const hasStatements = (script: string): boolean => effectOf(script, '') !== 'nothing';

const hasLine = ({ comments }: CommentedScript, pattern: RegExp): boolean =>
  comments.some(({ line }) => pattern.test(line));

const isDownDirective = ({ line }: CommentLine): boolean => downDirectives.some((each) => each.test(line));

/** `isWhole` says that the file's tool knows no sections. */
export function upSectionsOf(text: string, isWhole = false): UpSections {
  const file = commented(text);
  const markers = downMarkersOf(file, isWhole);
  const script = withoutDownSections(file, markers);
  return { script, refusal: refusalOf(file, markers, script, isWhole) };
}

/** The comments at which the file is cut. The surest kind that it has displaces the others. */
function downMarkersOf(file: CommentedScript, isWhole: boolean): CommentLine[] {
  const directives = file.comments
    .filter(isDownDirective)
    .filter((each) => !isWhole || effectBelow(file, each) !== 'creates');
  if (directives.length > 0) return directives;

  const lines = file.comments.filter(({ line }) => line.startsWith('--'));
  const headings = lines.filter(({ text }) => downHeading.test(text));
  const mayHaveHeadings = !isWhole && !hasLine(file, upDirective);
  if (mayHaveHeadings && headings.length > 0) return headings;

  return lines.filter((comment) => isConfirmedMarker(file, comment));
}

/** Whether the rest of the file shows that a comment with further words begins the down section. */
function isConfirmedMarker(file: CommentedScript, comment: CommentLine): boolean {
  if (!formerDownMarker.test(comment.line)) {
    const lastUp = file.comments.findLast(({ text }) => looseUpMarker.test(text));
    const answersLastUp =
      /^down\b/.test(comment.text) && lastUp !== undefined && lastUp.index < comment.index;
    return answersLastUp && effectBelow(file, comment) === 'undoes';
  }

  const effect = effectBelow(file, comment);
  if (effect === 'undoes') return true;

  // dbmate, sql-migrate and node-pg-migrate allow words after their markers, and goose does not.
  const toolsMarker = /^(migrate:down|\+migrate down|down migration)\b/.exec(comment.text)?.[0];
  if (toolsMarker === undefined || effect === 'creates') return false;
  return file.comments.some(({ text }) => text.startsWith(toolsMarker.replace('down', 'up')));
}

function refusalOf(
  file: CommentedScript,
  markers: readonly CommentLine[],
  upScript: string,
  isWhole: boolean,
): string | undefined {
  const hasVariables = hasLine(file, /^-- ?\+goose envsub on$/) && /\$\{?\w/.test(upScript);
  if (hasVariables) return "uses goose's ENVSUB: write the values into the file";

  const unclear =
    markers.find((each) => !isDownDirective(each) && mayBeStray(file, each, upScript)) ??
    unclearCommentOf(commented(upScript), markers, isWhole);
  if (unclear !== undefined) {
    return (
      `may undo itself after the comment "${unclear.text}": write "-- migrate:down" there if it does, ` +
      'and otherwise reword the comment'
    );
  }

  const mayHaveUnknownMarker = !isWhole && markers.length === 0;
  return mayHaveUnknownMarker ? selfUndoRefusalOf(file.text) : undefined;
}

/** Whether a down heading may be an ordinary comment: it leaves nothing to run, or seems to undo nothing. */
function mayBeStray(file: CommentedScript, heading: CommentLine, upScript: string): boolean {
  const effect = effectBelow(file, heading);
  if (effect === 'nothing') return false;

  const hasUpMarker = file.comments.some(({ text }) => looseUpMarker.test(text));
  if (!hasStatements(upScript)) return !hasUpMarker || !downHeading.test(heading.text);
  if (heading.text.includes('migrat')) return false;
  return !exceeds(effect, hasUpMarker ? 'creates' : 'changes');
}

/** Finds a comment among the up sections that may have been meant to end them. */
function unclearCommentOf(
  up: CommentedScript,
  markers: readonly CommentLine[],
  isWhole: boolean,
): CommentLine | undefined {
  return up.comments.find((comment) => {
    const limit = effectLimitBelow(up, comment, markers);
    if (limit === undefined || !exceeds(effectBelow(up, comment), limit)) return false;

    const mayHeadUndoScript = !isWhole && formerDownMarker.test(comment.line);
    return mayHeadUndoScript || hasStatements(up.text.slice(0, comment.index));
  });
}

/** The more a comment resembles a down marker, the less the statements below it may do. */
function effectLimitBelow(
  up: CommentedScript,
  { line, text, index }: CommentLine,
  markers: readonly CommentLine[],
): ScriptEffect | undefined {
  const resemblesDirective = looseDownDirective.test(text);
  // A tool that has directives reads every heading as an ordinary comment.
  if (!resemblesDirective && markers.some(isDownDirective)) return undefined;

  if (formerDownMarker.test(line)) return 'creates';
  if (resemblesDirective || undoHeading.test(text)) return 'inserts';
  if (markers.length > 0) return undefined;

  const followsUp = (): boolean =>
    up.comments.some((each) => each.index < index && looseUpMarker.test(each.text));
  if (/^down\b/.test(text) && followsUp()) return 'inserts';
  return undoLabel.test(text) ? 'changes' : undefined;
}

/** Any comment may be the down marker of an unknown tool, if what follows takes back what precedes it. */
function selfUndoRefusalOf(script: string): string | undefined {
  const selfUndo = selfUndoOf(script);
  if (selfUndo === undefined) return undefined;

  // A comment after a statement on its line counts too.
  const between = script.slice(selfUndo.start, selfUndo.end).replaceAll(';', '\n');
  if (commentLinesOf(between).length === 0) return undefined;

  return (
    `may undo itself, because it drops the ${selfUndo.object} that it creates: write "-- migrate:down" ` +
    'above the statements that undo it, or at the end of the file if all are meant to run'
  );
}

function withoutDownSections(
  { text, comments }: CommentedScript,
  downMarkers: readonly CommentLine[],
): string {
  const sections: string[] = [];

  // A file may begin with its down section. Any later up marker has to be exact.
  const firstUp = comments.find((each) => looseUpMarker.test(each.text));
  const isUpMarker = (comment: CommentLine): boolean => {
    if (!comment.line.startsWith('--')) return false;
    if (downMarkers.some(isDownDirective)) return upDirective.test(comment.line);
    return upHeading.test(comment.text) || (comment === firstUp && !hasStatements(sections.join(';\n')));
  };

  let start: number | undefined = 0;
  for (const comment of comments) {
    if (start === undefined && isUpMarker(comment)) {
      start = comment.index;
    } else if (start !== undefined && downMarkers.includes(comment)) {
      sections.push(text.slice(start, comment.index));
      start = undefined;
    }
  }

  if (start !== undefined) sections.push(text.slice(start));
  // The last statement of a section may lack its semicolon.
  return sections.join(';\n');
}
