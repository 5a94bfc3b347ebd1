import { ImportError, shortened } from '../../../contracts/files/problems.ts';
import {
  type ImportField,
  type ImportKind,
  type ImportReport,
  type ImportRequest,
  importFields,
} from '../../../contracts/transfer.ts';
import type { Table, TableRow } from './table.ts';
import { fieldOfHeading } from './vocabulary.ts';

const repeatableFields: readonly ImportField[] = ['email', 'phone', 'notes', 'services'];

/** The meaning of a table's columns, by their headings or the owner's choice. */
export class Columns {
  readonly shown: ImportReport['columns'] = [];
  readonly #indexes = new Map<ImportField, number[]>();

  constructor({ header, rows }: Table, { kind, columns: chosen }: ImportRequest) {
    const width = header.cells.length || Math.max(0, ...rows.map(({ cells }) => cells.length));
    for (let index = 0; index < width; index++) {
      const heading = header.cells[index] ?? '';
      const wanted = chosen?.[index] ?? fieldOfHeading(heading);
      const field = importFields[kind].find((each) => each === wanted) ?? null;
      const example = rows.find(({ cells }) => cells[index])?.cells[index] ?? '';

      this.shown.push({ heading: shortened(heading), example: shortened(example), field });
      if (field !== null) this.#indexes.set(field, [...(this.#indexes.get(field) ?? []), index]);
    }
  }

  requireComplete(kind: ImportKind): void {
    if (!this.has('name', 'first_name', 'last_name')) throw new ImportError('no_name_column');
    if (kind === 'appointments' && !this.has('start', 'date')) throw new ImportError('no_start_column');

    for (const field of this.#indexes.keys()) {
      const [first, second] = this.shown.filter((each) => each.field === field && each.example !== '');
      if (first && second && !repeatableFields.includes(field))
        throw new ImportError('column_twice', { first: first.heading, second: second.heading });
    }
  }

  /** A separator in an unquoted cell has moved all later cells into the wrong columns. */
  requireAligned({ cells }: TableRow): void {
    if (cells.findLastIndex(Boolean) >= this.shown.length) throw new ImportError('extra_cells');
  }

  has(...anyOf: ImportField[]): boolean {
    return anyOf.some((field) => this.#indexes.has(field));
  }

  /** The filled cells with this meaning. */
  texts({ cells }: TableRow, field: ImportField): string[] {
    return (this.#indexes.get(field) ?? []).map((index) => cells[index] ?? '').filter(Boolean);
  }

  text({ cells }: TableRow, field: ImportField): string {
    for (const index of this.#indexes.get(field) ?? []) {
      if (cells[index]) return cells[index];
    }
    return '';
  }
}
