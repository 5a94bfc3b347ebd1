/** Tells an undo script by its tool's exact name, or as the second of a pair. Others only raise doubt. */
import {
  declaredDirectionOf,
  type ScriptName,
  scriptNameOf,
  undoWords,
  weakUndoWords,
} from './file-names.ts';

export type NameVerdict = 'migration' | 'undo' | 'second-of-pair' | 'doubtful';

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
  const title = ` ${script.words.join(' ')} `;
  if (![...undoWords, ...weakUndoWords].some((word) => title.includes(` ${word} `))) return 'migration';

  const siblings = names
    .map(scriptNameOf)
    .filter((other) => other.name !== name && other.version === script.version);
  if (siblings.some((other) => isPair(other, script))) return 'second-of-pair';

  const sharesVersion = siblings.some((other) => !isPair(script, other));
  return endsInUndoWord(script) || sharesVersion ? 'doubtful' : 'migration';
}

/** Whether two files are the halves of a hand-written pair, in this order. */
export function arePairedNames(firstName: string, secondName: string): boolean {
  const first = scriptNameOf(firstName);
  const second = scriptNameOf(secondName);
  return firstName !== secondName && first.version === second.version && isPair(first, second);
}

/** Whether the second title says "down" where the first says "up", or adds a final word for undoing. */
function isPair(first: ScriptName, second: ScriptName): boolean {
  const { words } = second;
  const counterparts = words.flatMap((word, index) => (word === 'down' ? [words.with(index, 'up')] : []));
  if (endsInUndoWord(second)) counterparts.push(words.slice(0, -1));

  return counterparts.some((counterpart) => counterpart.join('') === first.words.join(''));
}
