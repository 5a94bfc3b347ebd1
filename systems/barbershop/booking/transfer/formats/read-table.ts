import type { Questions } from '../questions.ts';
import { readCsv } from './csv.ts';
import { toUtf8 } from './encoding.ts';
import type { HeaderSearch, Table } from './table.ts';

const zipSignature = 'PK\x03\x04';
const headBytes = 64;

/** Reads a file by its content, whatever its name is. A format's library is loaded when it is needed. */
export async function readTable(bytes: Buffer, search: HeaderSearch, questions: Questions): Promise<Table> {
  if (bytes.toString('latin1', 0, headBytes).startsWith(zipSignature)) {
    const { readWorkbook } = await import('./workbook.ts');
    return readWorkbook(bytes, search, questions);
  }

  const text = toUtf8(bytes, questions);
  if (/^\s*BEGIN:VCARD/i.test(text.toString('utf8', 0, headBytes))) {
    const { readVcards } = await import('./vcards.ts');
    return readVcards(text.toString());
  }
  return readCsv(text, search);
}
