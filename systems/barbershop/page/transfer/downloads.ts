import { parse } from 'csv-parse/browser/esm/sync';
import { stringify } from 'csv-stringify/browser/esm/sync';
import { csvOptions } from '../../contracts/files/csv.ts';
import { guardText, unguardText } from '../../contracts/files/wire.ts';
import { saveFile } from '../foundation/save-file.ts';
import { transferApi } from './client.ts';

/** The columns of the dashboard's reports that have text. */
const nameHeadings = ['barber', 'first_name', 'last_name'];

/**
 * Saves rows whose text is guarded, for the spreadsheet on this device. Where decimals have a comma, Excel
 * splits at semicolons and takes 20.1 for a date.
 */
export function saveTable(name: string, rows: string[][]): void {
  const hasDecimalComma = (0.5).toLocaleString(navigator.language).includes(',');
  const withComma = (cell: string): string =>
    /^\d[\d. +]*$/.test(cell) ? cell.replaceAll('.', ',') : cell;
  const text = hasDecimalComma
    ? stringify(
        rows.map((row) => row.map(withComma)),
        { ...csvOptions, delimiter: ';' },
      )
    : stringify(rows, csvOptions);

  // The byte order mark makes Excel read UTF-8.
  saveFile(`${name}.csv`, 'text/csv', `\uFEFF${text}`);
}

/** A report comes guarded only against formulas, because programs read it too. */
export async function saveReport(csv: Response, name: string): Promise<void> {
  const [header = [], ...rows] = parse(await csv.text());
  const guarded = (cell: string, index: number): string =>
    nameHeadings.includes(header[index] ?? '') ? guardText(unguardText(cell)) : cell;
  saveTable(name, [header, ...rows.map((row) => row.map(guarded))]);
}

async function saveParts(
  name: string,
  fetchPart: (after: number | undefined) => Promise<Response>,
): Promise<void> {
  const parts = [await fetchPart(undefined)];
  const texts: string[] = [];
  for (const part of parts) {
    texts.push(await part.text());
    const next = part.headers.get('x-next-after');
    if (next !== null) parts.push(await fetchPart(Number(next)));
  }

  // A browser may block further downloads, which the names then reveal.
  for (const [index, text] of texts.entries())
    saveTable(texts.length > 1 ? `${name}-${index + 1}-of-${texts.length}` : name, parse(text));
}

export const downloadCustomers = (): Promise<void> =>
  saveParts('customers', (after) => transferApi.exportCustomers({ after }));

export const downloadAppointments = (range?: {
  readonly from: string;
  readonly to: string;
}): Promise<void> =>
  saveParts(range ? `appointments-${range.from}-${range.to}` : 'appointments', (after) =>
    transferApi.exportAppointments({ ...range, after }),
  );

export async function downloadCustomer(id: number): Promise<void> {
  const data = await transferApi.exportCustomer({ id });
  saveFile(`${data.name}.json`, 'application/json', JSON.stringify(data, null, 2));
}
