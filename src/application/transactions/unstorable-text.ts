import { HoldfastError } from '../../foundation/std/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';

/**
 * Throws `invalid_argument` if JSON data contains text that the database cannot store. A step that stores
 * such text would fail permanently, and so would its compensation.
 */
export function refuseUnstorableText(json: unknown, what: string, database: Database<AnyTables>): void {
  const problemOf = (text: string): string | undefined => {
    if (!text.isWellFormed()) return 'a lone surrogate';
    return text.includes('\0') && database.status().system === 'postgresql' ? 'NUL' : undefined;
  };

  const visit = (value: unknown, path: readonly string[]): void => {
    if (typeof value === 'object' && value !== null) {
      for (const [key, field] of Object.entries(value)) {
        visit(key, path);
        visit(field, [...path, key]);
      }
      return;
    }

    const problem = typeof value === 'string' ? problemOf(value) : undefined;
    if (problem === undefined) return;

    const where = path.length === 0 ? '' : ` in ${path.join('.')}`;
    const text = `${what} has ${problem}${where}, which the database cannot store: remove it.`;
    throw new HoldfastError('invalid_argument', text);
  };

  visit(json, []);
}
