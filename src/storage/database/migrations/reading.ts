/**
 * A migration file runs whole, except for its tool's exact undo marker or name, or the second of an up/down
 * pair. A doubtful file is refused while it is pending. A doubt does not change what is read as the script,
 * so a database that has applied the file keeps its checksum.
 */
import { commentLinesOf } from './comments.ts';
import {
  type EarlierNameReadings,
  earlierReadingsOf,
  honourEarlierReadings,
} from './earlier-histories/earlier-readings.ts';
import type { EarlierTreatment } from './list.ts';
import { migrationStatementsOf, optionWordsIn } from './script.ts';
import {
  doubtfulCommentOf,
  doubtfulHeadingOf,
  isBetweenStatements,
  undoNoteOf,
  upScriptOf,
  withoutPairedSections,
} from './sections.ts';
import type { NameVerdict } from './undo-names.ts';

export interface FileToRead {
  readonly text: string;
  /** Whether its tool runs the whole file, so that a heading such as `-- Down` is only a comment. */
  readonly isWhole: boolean;
  /** Absent if a journal or a subfolder shows that the file is a migration. */
  readonly name?: { readonly verdict: NameVerdict; readonly earlier: EarlierNameReadings };
}

export interface Reading {
  /** The text that runs. Undefined if the file is left out. */
  readonly script: string | undefined;
  /** Why the file must not be applied. */
  readonly refusal?: string | undefined;
}

export interface FileReading extends Reading {
  readonly isMarkedToRun: boolean;
  readonly earlier: EarlierTreatment;
  /** Whether statements are left out that `-- holdfast: run` would run, as under a heading. */
  readonly hasUnmarkedUndo?: boolean;
}

/** A mistyped line must not let an undo script run. */
const resemblesNeverRun = /^holdfast\b.*\bnever.?run\b/;

export function readMigrationFile(file: FileToRead): FileReading {
  const options = optionWordsIn(file.text);
  const isMarkedToRun = options.includes('run');
  const earlier = earlierReadingsOf(file);
  const facts = { isMarkedToRun, earlier: earlier.treatment };

  const neverRun = commentLinesOf(file.text).find(({ text }) => resemblesNeverRun.test(text));
  if (neverRun !== undefined) {
    const isExact = options.includes('never-run') && !isMarkedToRun;
    if (isExact && !isBetweenStatements(file.text, neverRun)) return { ...facts, script: undefined };

    const refusal =
      `has the unclear line "${neverRun.written}": to leave the whole file out, begin it with exactly ` +
      '"-- holdfast: never-run", and to leave out its end, write "-- migrate:down" above that';
    return { ...facts, script: file.text, refusal };
  }

  const markedScript = upScriptOf(file.text, file.isWhole);
  if (isMarkedToRun) return { ...facts, script: markedScript, refusal: variablesRefusalOf(markedScript) };

  const { script, refusal } = honourEarlierReadings(file, readByRule(file), earlier);
  if (script === undefined) return { ...facts, script };

  const hasUnmarkedUndo =
    script !== markedScript &&
    migrationStatementsOf(script).length < migrationStatementsOf(markedScript).length;
  const doubt = refusal ?? strongDoubtOf(file, script, hasUnmarkedUndo) ?? variablesRefusalOf(script);
  return { ...facts, script, hasUnmarkedUndo, refusal: doubt };
}

/** These doubts hold however an earlier release has read the file. */
function strongDoubtOf(
  { text, isWhole }: FileToRead,
  script: string,
  hasUnmarkedUndo: boolean,
): string | undefined {
  const note = undoNoteOf(scriptByRule(text, isWhole)) ?? undoNoteOf(script);
  const comment = note ?? (hasUnmarkedUndo ? doubtfulHeadingOf(text)?.written : undefined);
  return comment && commentRefusalOf(comment);
}

const commentRefusalOf = (comment: string): string =>
  `may undo itself after the comment "${comment}": add the line "-- holdfast: run" to run all of ` +
  'it, or write "-- migrate:down" above the statements that must never run';

/** Headings count only in a file that has no marker of a tool. */
function scriptByRule(text: string, isWhole: boolean): string {
  const script = upScriptOf(text, isWhole);
  return isWhole || script !== text ? script : withoutPairedSections(text);
}

function readByRule({ text, isWhole, name }: FileToRead): Reading {
  if (name?.verdict === 'undo' || name?.verdict === 'second-of-pair') return { script: undefined };

  const script = scriptByRule(text, isWhole);
  if (name?.verdict === 'doubtful') {
    const remedy = 'add the line "-- holdfast: run" or the line "-- holdfast: never-run" to it';
    return { script, refusal: `may be a migration or may undo one: ${remedy}` };
  }

  const comment = doubtfulCommentOf(script);
  return { script, refusal: comment && commentRefusalOf(comment.text) };
}

function variablesRefusalOf(script: string): string | undefined {
  const substitutes = commentLinesOf(script).some(({ line }) => /^-- ?\+goose envsub on$/.test(line));
  const hasVariables = substitutes && /\$\{?\w/.test(script);
  return hasVariables ? "uses goose's ENVSUB: write the values into the file" : undefined;
}
