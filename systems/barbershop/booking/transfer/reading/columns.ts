import { limits } from '../../../contracts/files/limits.ts';
import { ImportError, shortened } from '../../../contracts/files/problems.ts';
import {
  type ImportField,
  type ImportKind,
  type ImportReport,
  type ImportRequest,
  importFields,
} from '../../../contracts/transfer.ts';
import type { Table, TableRow } from '../formats/table.ts';
import { fieldOfHeading, isOwnExport, phoneKindOf, repeatableFields, suggestFields } from './headings.ts';

/** The meaning of a table's columns, by their headings or the owner's choice. */
export class Columns {
  readonly shown: ImportReport['columns'] = [];
  readonly unused: ImportReport['unused_columns'] = [];
  readonly isOwnExport: boolean;
  readonly #indexes = new Map<ImportField, number[]>();

  constructor({ headings, rows }: Table, { kind, columns: chosen }: ImportRequest) {
    this.isOwnExport = isOwnExport(headings);
    const suggested = suggestFields(headings);
    const samplesByColumn = samplesOf(rows);
    const width = headings.length || samplesByColumn.length;

    for (let index = 0; index < width; index++) {
      const heading = shortened(headings[index] ?? '');
      const wanted = chosen?.[index] ?? suggested[index];
      const field = importFields[kind].find((each) => each === wanted) ?? null;
      const samples = samplesByColumn[index] ?? [];

      this.shown.push({ heading, example: samples[0] ?? '', field });
      if (field !== null) this.#indexes.set(field, [...(this.#indexes.get(field) ?? []), index]);
      else if (samples.length > 0) this.unused.push({ index, heading, samples });
    }

    // A record has one phone and one address, for which "Mobile" comes before "Business phone".
    const rankOf = (index: number): number => contactRankOf(headings[index] ?? '');
    for (const field of ['phone', 'email'] as const)
      this.#indexes.get(field)?.sort((one, other) => rankOf(one) - rankOf(other));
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
  hasExtraCells({ cells }: TableRow): boolean {
    return cells.length > this.shown.length;
  }

  /** Whether an unquoted "24,50" has become two cells. */
  hasSplitPrice(row: TableRow): boolean {
    const isBeforeDigits = (index: number): boolean => /^\d/.test(row.cells[index + 1] ?? '');
    return this.hasExtraCells(row) && (this.#indexes.get('price') ?? []).some(isBeforeDigits);
  }

  has(...anyOf: ImportField[]): boolean {
    return anyOf.some((field) => this.#indexes.has(field));
  }

  filledCells({ cells }: TableRow, field: ImportField): { heading: string; cell: string; label: string }[] {
    // Google Contacts says in the column before a value what kind it is, such as "Work Fax".
    const labelOf = (index: number): string =>
      / - (Label|Type)$/.test(this.shown[index - 1]?.heading ?? '') ? (cells[index - 1] ?? '') : '';

    return (this.#indexes.get(field) ?? [])
      .map((index) => ({
        heading: this.shown[index]?.heading ?? '',
        cell: cells[index] ?? '',
        label: labelOf(index),
      }))
      .filter(({ cell }) => cell !== '');
  }

  texts(row: TableRow, field: ImportField): string[] {
    return this.filledCells(row, field).map(({ cell }) => cell);
  }

  text({ cells }: TableRow, field: ImportField): string {
    for (const index of this.#indexes.get(field) ?? []) {
      if (cells[index]) return cells[index];
    }
    return '';
  }
}

/** The first different values of each column. */
function samplesOf(rows: readonly TableRow[]): string[][] {
  const columns: Set<string>[] = [];
  for (const { cells } of rows) {
    for (const [index, cell] of cells.entries()) {
      const samples = columns[index] ?? new Set();
      if (cell !== '' && samples.size < limits.sampleValues) samples.add(shortened(cell));
      columns[index] = samples;
    }
  }
  return columns.map((samples) => [...samples]);
}

const contactRanks = { mobile: 0, plain: 1, landline: 2, qualified: 3 } as const;

function contactRankOf(heading: string): number {
  return contactRanks[phoneKindOf(heading) ?? (fieldOfHeading(heading) ? 'plain' : 'qualified')];
}
