/** What the names in a folder say about the order and the direction of its migrations. */

const leadingVersion = /^V?(\d+(?:\.\d+\b|[._]\d+(?=[._]|$))*)/;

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

export const undoWords: readonly string[] = ['down', 'undo', 'rollback', 'revert'];

/** These words also occur in ordinary titles and comments, so they raise doubt in fewer places. */
export const weakUndoWords: readonly string[] = ['downgrade', 'roll back', 'backward', 'reverse'];

export interface ScriptName {
  readonly name: string;
  /** All leading numbers, such as a whole date. Undefined if the name has none. */
  readonly version: string | undefined;
  /** The words between the version and the extension. */
  readonly words: readonly string[];
}

const leadingNumbers = /^V?(\d+(?:[-._T ]\d+(?![a-z\d]))*)/;

export function scriptNameOf(name: string): ScriptName {
  const stem = name.slice(0, -'.sql'.length);
  const numbers = leadingNumbers.exec(stem)?.[1]?.split(/\D/);
  const title = stem.replace(leadingNumbers, '').replaceAll(/(?<=[a-z\d])(?=[A-Z])/g, ' ');
  return {
    name,
    version: numbers?.map(BigInt).join('.'),
    words: title.toLowerCase().match(/[^\s._-]+/g) ?? [],
  };
}
