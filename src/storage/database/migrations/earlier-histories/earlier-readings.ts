/** Keeps the result of a file that 0.4.0 and 0.5.0 read alike, or that 0.5.0 ran whole. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripSqlLiteralsAndComments } from '../../sql-text.ts';
import { scriptNameOf, versionKeyOf } from '../file-names.ts';
import { lenientTextOf } from '../file-text.ts';
import type { EarlierTreatment } from '../list.ts';
import type { FileToRead, Reading } from '../reading.ts';
import { migrationStatementsOf } from '../script.ts';
import { hasStatements } from '../sections.ts';
import { endsInUndoWord } from '../undo-names.ts';
import { type Direction, ScriptDirections } from './directions.ts';
import { formerScriptOf, wasFormerlySkipped } from './former-reading.ts';
import { formerChecksumOf } from './former-splitting.ts';
import { upSectionsOf } from './sections.ts';

export interface EarlierNameReadings {
  readonly name: string;
  readonly directionIn050: Direction;
}

interface EarlierReadings {
  readonly in040: Reading;
  readonly in050: Reading;
  readonly treatment: EarlierTreatment;
}

/** `names` are the SQL files that lie directly in the folder. */
export function earlierNameReaderOf(
  folder: string,
  names: readonly string[],
): (name: string) => EarlierNameReadings {
  const scripts = new Map<string, string>();
  const directions = new ScriptDirections(names, (name) => {
    const script =
      scripts.get(name) ?? upSectionsOf(lenientTextOf(readFileSync(join(folder, name)))).script;
    scripts.set(name, script);
    return script;
  });
  return (name) => ({ name, directionIn050: directions.of(name) });
}

const checksumOf = (script: string | undefined): string | undefined =>
  script === undefined ? undefined : formerChecksumOf(script);

const runsTheSame = (a: string | undefined, b: string | undefined): boolean =>
  a === b || checksumOf(a) === checksumOf(b);

export function earlierReadingsOf({ text, isWhole, name: fileName }: FileToRead): EarlierReadings {
  const { name, directionIn050 } = fileName?.earlier ?? {};
  const isSkippedIn040 =
    name !== undefined && (wasFormerlySkipped(name) || versionKeyOf(name) === undefined);
  const isSkippedIn050 = directionIn050 === 'undo';

  const sections: Reading = isSkippedIn050 ? { script: undefined } : upSectionsOf(text, isWhole);
  return {
    in040: { script: isSkippedIn040 ? undefined : formerScriptOf(text) },
    in050: directionIn050 === 'unclear' ? { ...sections, refusal: 'has an unclear name' } : sections,
    treatment: { isSkippedIn040, isSkippedIn050, checksumIn050: () => checksumOf(sections.script) },
  };
}

export function honourEarlierReadings(
  file: FileToRead,
  byRule: Reading,
  { in040, in050 }: EarlierReadings,
): Reading {
  if (in050.refusal !== undefined) return byRule;
  if (runsTheSame(in040.script, in050.script)) return in050;
  if (in050.script === undefined) return byRule;

  const ranWhole = runsTheSame(in050.script, file.text) || runsTheSame(in050.script, byRule.script);
  if (ranWhole) return mayTearDown(file, in050.script) ? byRule : in050;

  // The file has worked with a part of its statements, so the others must not begin to run unannounced.
  if (byRule.refusal !== undefined || !hasStatements(in050.script)) return byRule;
  const refusal =
    'has statements that Holdfast 0.5.0 took for its undo: add the line "-- holdfast: run" to run them, ' +
    'or mark its sections with "-- migrate:up" and "-- migrate:down"';
  return { ...byRule, refusal };
}

function mayTearDown({ name }: FileToRead, script: string): boolean {
  if (name === undefined || !endsInUndoWord(scriptNameOf(name.earlier.name))) return false;

  return migrationStatementsOf(script).some((statement) => {
    const outline = stripSqlLiteralsAndComments(statement);
    // The outline lacks the body of a DO block.
    return /\b(drop|delete\s+from|truncate)\b/i.test(outline.startsWith('do ') ? statement : outline);
  });
}
