/** What the names in a folder say about the order and the direction of its migrations. */

const leadingVersion = /^V?(\d+(?:\.\d+\b|[._]\d+(?=[._]|$))*)/;
const upWords = ['up', 'do'];
const undoWords = ['down', 'undo', 'rollback', 'revert'];

/** Returns a text that sorts as the name's version does, or undefined if the name has none. */
export function versionKeyOf(name: string, pattern: RegExp = leadingVersion): string | undefined {
  const numbers = pattern.exec(name)?.[1]?.split(/[._]/);
  return numbers?.map((each) => each.padStart(24, '0')).join('.');
}

/** Sorts by code units, because the order must not depend on the machine's locale. */
export const sortedByKey = <T>(list: readonly T[], keyOf: (item: T) => string): T[] =>
  list.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));

/** The direction that the name has for Postgrator, for golang-migrate and sqlx, or for Flyway. */
export function declaredDirectionOf(name: string): 'up' | 'undo' | undefined {
  if (/^\d+\.undo\.|^U\d[\d._]*__/.test(name)) return 'undo';
  if (/^\d+\.do\.|\.up\.sql$|^V\d[\d._]*__/i.test(name)) return 'up';
  return undefined;
}

/** The words between the version and the extension. */
function wordsOf(name: string): string[] {
  const title = name.slice(0, -'.sql'.length).replace(leadingVersion, '');
  return title.toLowerCase().match(/[^\s._-]+/g) ?? [];
}

/** Whether two names differ only in that the first says "down" where the second says "up", or nothing. */
function isCounterpart(undo: readonly string[], up: readonly string[]): boolean {
  return undo.some((word, index) => {
    if (!undoWords.includes(word)) return false;

    const spellings = [undo.toSpliced(index, 1), ...upWords.map((each) => undo.with(index, each))];
    return undo.length === 1 || spellings.some((words) => words.join() === up.join());
  });
}

/**
 * Tells a migration from the script that undoes one. A word such as "down" counts only beside the file that
 * it would undo, so `2_add_thumbs_down.sql` is a migration. `names` are the folder's SQL files.
 */
export function directionOf(name: string, names: readonly string[]): 'up' | 'undo' | 'unclear' {
  const words = wordsOf(name);
  const declared = declaredDirectionOf(name);
  if (!words.some((word) => undoWords.includes(word))) return declared ?? 'up';

  const version = versionKeyOf(name);
  const siblings = names.filter((other) => other !== name && versionKeyOf(other) === version).map(wordsOf);
  if (siblings.some((sibling) => isCounterpart(words, sibling))) return 'undo';

  const hasUndoExtension = undoWords.some((word) => name.toLowerCase().endsWith(`.${word}.sql`));
  if (hasUndoExtension) {
    const hasUpFiles = names.some((other) => other.toLowerCase().endsWith('.up.sql'));
    return hasUpFiles || siblings.length > 0 || version === undefined ? 'undo' : 'unclear';
  }
  if (declared !== undefined) return declared;

  const endsWithUndo = undoWords.includes(words.at(-1) ?? '');
  const hasUpSibling = siblings.some((sibling) => upWords.includes(sibling.at(-1) ?? ''));
  if (endsWithUndo && (hasUpSibling || version === undefined)) return 'undo';

  const beginsWithUndo = undoWords.includes(words[0] ?? '');
  return siblings.length > 0 && (endsWithUndo || beginsWithUndo) ? 'unclear' : 'up';
}
