import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from './limits.ts';
import type { SourceRow, SourceTable } from './source.ts';

/** SQLite has applied the former text, and would refuse the start, also after the way back. */
export const editedMigrationAdvice =
  'If SQLite uses the edited migration too, add the line that npx holdfast db status prints without the URL.';

/** The rows of one table that PostgreSQL would refuse or change, by column and reason. */
export class BadRows {
  readonly #table: SourceTable;
  readonly #found: { readonly column: string; readonly reason: string; readonly row: string }[] = [];

  constructor(table: SourceTable) {
    this.#table = table;
  }

  /** `row` ends with the values of the table's key. Throws once there are enough rows to report. */
  add(column: string, reason: string, row: SourceRow): void {
    const { key } = this.#table;
    const values = row.slice(-key.length).map((value) => {
      const text = value instanceof Uint8Array ? Buffer.from(value).toString('hex') : String(value);
      const short = text.slice(0, limits.keyLengthMax);
      return typeof value === 'string' ? JSON.stringify(short) : short;
    });
    this.#found.push({ column, reason, row: values.length > 1 ? `(${values.join(', ')})` : values.join() });
    if (this.#found.length >= limits.badRowsMax) this.throwIfAny();
  }

  throwIfAny(): void {
    if (this.#found.length === 0) return;

    const { name, key } = this.#table;
    const groups = Map.groupBy(this.#found, ({ column, reason }) => `${name}.${column}: ${reason}`);
    const keyName = key.length > 1 ? `(${key.join(', ')})` : key.join();
    const lines = [...groups].map(
      ([problem, rows]) => `  ${problem}. Rows with ${keyName} = ${rows.map(({ row }) => row).join(', ')}`,
    );
    const more = this.#found.length >= limits.badRowsMax ? ' There may be more such rows.' : '';
    const remedy =
      "Correct those values in SQLite. Or correct the column's type in the migrations, and then name an " +
      `empty database.${more}`;
    const text = [
      `PostgreSQL would refuse or change values of ${name}.`,
      ...lines,
      remedy,
      editedMigrationAdvice,
    ].join('\n');
    throw new HoldfastError('failed_precondition', text);
  }
}
