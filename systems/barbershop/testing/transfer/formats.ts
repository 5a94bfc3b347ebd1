import { strToU8, zipSync } from 'fflate';

/** Text, a number, a date, or the attributes and the value of a cell as a workbook stores them. */
type Cell = string | number | Date | { readonly attributes: string; readonly value: string | number };

const relationships = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
const daysBefore1970 = 25_569;
const dayMs = 86_400_000;

const lettersOf = (column: number): string =>
  (column < 26 ? '' : lettersOf(Math.floor(column / 26) - 1)) + String.fromCharCode(65 + (column % 26));

function cellXml(cell: Cell, address: string): string {
  if (typeof cell === 'string') return `<c r="${address}" t="inlineStr"><is><t>${cell}</t></is></c>`;
  if (typeof cell === 'number') return cellXml({ attributes: '', value: cell }, address);
  if (cell instanceof Date)
    return cellXml({ attributes: 's="1"', value: cell.getTime() / dayMs + daysBefore1970 }, address);
  return `<c r="${address}" ${cell.attributes}><v>${cell.value}</v></c>`;
}

function sheetXml(rows: readonly (readonly Cell[])[]): string {
  const written = rows.map((cells, index) => {
    const content = cells.map((cell, column) => cellXml(cell, `${lettersOf(column)}${index + 1}`));
    return `<row r="${index + 1}">${content.join('')}</row>`;
  });
  return `<worksheet><sheetData>${written.join('')}</sheetData></worksheet>`;
}

/** A minimal Excel workbook with the sheets "Sheet1", "Sheet2" and so on. Their arrays may have holes. */
export function workbookOf(...sheets: (readonly (readonly Cell[])[])[]): Buffer<ArrayBuffer> {
  const ids = sheets.map((_, index) => index + 1);
  const names = ids.map((id) => `<sheet name="Sheet${id}" sheetId="${id}" r:id="sheet${id}"/>`);
  const linkTo = (type: string, part: string): string =>
    `<Relationship Id="${part}" Type="${relationships}/${type}" Target="${part}.xml"/>`;
  const links = [linkTo('styles', 'styles'), ...ids.map((id) => linkTo('worksheet', `sheet${id}`))];

  const parts = {
    'workbook.xml': `<workbook xmlns:r="${relationships}"><sheets>${names.join('')}</sheets></workbook>`,
    '_rels/workbook.xml.rels': `<Relationships>${links.join('')}</Relationships>`,
    'styles.xml': '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/></cellXfs></styleSheet>',
    ...Object.fromEntries(sheets.map((rows, index) => [`sheet${index + 1}.xml`, sheetXml(rows)])),
  };
  const files = Object.entries(parts).map(([name, xml]) => [`xl/${name}`, strToU8(xml)]);
  return Buffer.from(zipSync(Object.fromEntries(files)));
}

export const vcardOf = (...lines: string[]): string =>
  ['BEGIN:VCARD', ...lines, 'END:VCARD', ''].join('\r\n');
