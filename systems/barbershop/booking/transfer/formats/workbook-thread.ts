// A worker thread that parses one workbook.

import { parentPort, workerData } from 'node:worker_threads';
import readXlsxFile, { type SheetData } from 'read-excel-file/node';
import { ImportError } from '../../../contracts/files/problems.ts';
import { boundedWorkbookOf, requireBoundedText } from './workbook-bounds.ts';

export interface Sheet {
  readonly sheet: string;
  readonly data: SheetData;
}

export type WorkbookReply = Sheet[] | ImportError['problem'];

async function parseWorkbook(bytes: Uint8Array): Promise<WorkbookReply> {
  try {
    const sheets = await readXlsxFile(boundedWorkbookOf(bytes));
    requireBoundedText(sheets.flatMap(({ data }) => data));
    return sheets;
  } catch (error) {
    return (error instanceof ImportError ? error : new ImportError('not_csv')).problem;
  }
}

parentPort?.postMessage(await parseWorkbook(workerData));
