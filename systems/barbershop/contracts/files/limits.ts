/** Limits of imports and exports. */
export const limits = {
  rowsMax: 20_000,
  fileBytesMax: 16_000_000,
  /** An exported file leaves room for the quotes that a spreadsheet may add. */
  exportBytesMax: 14_000_000,
  /** The room in a request for all that is not the file. */
  choicesBytesMax: 100_000,
  columnsMax: 250,
  headerRowMax: 30,
  /** Different barbers, services and states in one file. */
  questionsMax: 500,
  notesLengthMax: 4_000,
  quotedLengthMax: 80,
  sampleRows: 10,
  timeoutMs: 120_000,

  /** Other requests get their turn after this many rows or bytes. */
  batchRows: 200,
  chunkBytes: 32_768,
  /** Stored rows that are read with one query. */
  pageRows: 1_000,
} as const;
