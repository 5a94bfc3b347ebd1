import { rowError } from './cells.ts';
import { type CsvRow, type CsvTable, cellsOf } from './csv-table.ts';
import { parseLocaleNumberCandidates } from './written-number.ts';

/** The second half of a price such as `1,299.00`. */
const hundredsAndCents = /^\d{3}\.\d\d(?!\d)/;

/**
 * Refuses a row whose columns may have been shifted by the comma of an unquoted number. Such a row is still a
 * toy when two of its fields are joined to one number. Since that also holds for an innocent `5,100,3`, the
 * row must be longer than the header or another row, or have a price that continues as in `1,299.00`.
 */
export function assertNoSplitNumbers(table: CsvTable, rows: readonly CsvRow[]): void {
  if (table.delimiter !== ',') return;
  const widthMin = rows.reduce((least, { fields }) => Math.min(least, fields.length), table.width);

  for (const row of rows) {
    const { fields } = row;
    for (const [at, next] of fields.slice(1).entries()) {
      const continuesPrice = at === table.columns.get('price')?.position && hundredsAndCents.test(next);
      const isSuspect = fields.length > widthMin || continuesPrice;
      const isBetweenDigits = /\d$/.test(fields[at] ?? '') && /^\d/.test(next);
      if (!isSuspect || !isBetweenDigits) continue;

      const joined = `${fields[at]},${next}`;
      if (parseLocaleNumberCandidates(joined).length === 0) continue;

      const cells = cellsOf(fields.toSpliced(at, 2, joined), table.columns);
      const isAnotherToy = cells.price !== row.cells.price || cells.quantity !== row.cells.quantity;
      if (!isAnotherToy || !hasPriceAndQuantity(cells)) continue;

      const advice =
        'Quote it if it is one. Otherwise give each row all columns, and each price its decimals';
      throw rowError(row, `${joined}, which can be one number or two fields. ${advice}`);
    }
  }
}

function hasPriceAndQuantity({ price = '', quantity = '' }: CsvRow['cells']): boolean {
  const hasPrice = parseLocaleNumberCandidates(price).length > 0;
  return hasPrice && parseLocaleNumberCandidates(quantity).some(Number.isInteger);
}
