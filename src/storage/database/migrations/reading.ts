/**
 * A migration file runs whole, except for its tool's exact undo marker or name, or the second of an up/down
 * pair. A doubtful file may be refused while it is pending, and is never skipped.
 */
import { commentLinesOf } from './comments.ts';
import {
  type EarlierNameReadings,
  earlierReadingsOf,
  honourEarlierReadings,
} from './legacy/earlier-readings.ts';
import type { EarlierTreatment } from './list.ts';
import { migrationStatementsOf, optionWordsIn } from './script.ts';
import { doubtfulCommentOf, isBetweenStatements, upScriptOf, withoutPairedSections } from './sections.ts';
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
  /** Whether an up/down pair that is no tool's own leaves out statements, or the whole file. */
  readonly isCutByPair?: boolean;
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

  const reading: Reading = isMarkedToRun
    ? { script: upScriptOf(file.text, file.isWhole) }
    : honourEarlierReadings(file, readByRule(file), earlier);
  const refusal = reading.refusal ?? variablesRefusalOf(reading.script ?? '');
  return { ...facts, ...reading, refusal, isCutByPair: isCutByPair(file, reading) };
}

function isCutByPair({ text, isWhole, name }: FileToRead, { script }: Reading): boolean {
  if (script === undefined) return name?.verdict === 'second-of-pair';

  const hasPair = upScriptOf(text, isWhole) === text && scriptByRule(text, isWhole) !== text;
  return hasPair && migrationStatementsOf(script).length < migrationStatementsOf(text).length;
}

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
  if (comment === undefined) return { script };

  const refusal =
    `may undo itself after the comment "${comment.text}": add the line "-- holdfast: run" to run all of ` +
    'it, or write "-- migrate:down" above the statements that must never run';
  return { script, refusal };
}

function variablesRefusalOf(script: string): string | undefined {
  const substitutes = commentLinesOf(script).some(({ line }) => /^-- ?\+goose envsub on$/.test(line));
  const hasVariables = substitutes && /\$\{?\w/.test(script);
  return hasVariables ? "uses goose's ENVSUB: write the values into the file" : undefined;
}
