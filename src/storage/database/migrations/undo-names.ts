/** Tells an undo script by its tool's exact name. Any other name can only raise doubt. */
import { declaredDirectionOf, type ScriptName, scriptNameOf, undoWords } from './file-names.ts';

export type NameVerdict = 'migration' | 'undo' | 'doubtful';

/** The undo scripts of db-migrate and of yoyo, which count only beside their migration. */
const pairedNames = [
  { undo: /^(\d{14}-.+)-down\.sql$/, migration: '$1-up.sql' },
  { undo: /^(.+)\.rollback\.sql$/, migration: '$1.sql' },
];

export const endsInUndoWord = ({ words }: ScriptName): boolean => undoWords.includes(words.at(-1) ?? '');

/** `names` are all SQL files of the folder. */
export function nameVerdictOf(name: string, names: readonly string[]): NameVerdict {
  // Flyway's `V` declares nothing here, because it is also used as a mere prefix, as in `V1__a.down.sql`.
  if (/^\d+\.do\.|\.up\.sql$/i.test(name)) return 'migration';

  const isPairedUndo = pairedNames.some(
    ({ undo, migration }) => undo.test(name) && names.includes(name.replace(undo, migration)),
  );
  if (isPairedUndo || declaredDirectionOf(name) === 'undo' || /\.down\.sql$/i.test(name)) return 'undo';

  const script = scriptNameOf(name);
  if (!script.words.some((word) => undoWords.includes(word))) return 'migration';

  const sharesVersion = names.some(
    (other) => other !== name && scriptNameOf(other).version === script.version,
  );
  return endsInUndoWord(script) || sharesVersion ? 'doubtful' : 'migration';
}
