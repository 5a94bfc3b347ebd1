export const limits = {
  port: 8230,
  intervalS: 10,
  intervalSMax: 86_400,
  /** DuckDB's memory limit. Beyond it, DuckDB spills to a folder beside the warehouse file. */
  memoryMb: 144,
  threads: 2,
  /** DuckDB's process ends after this long without a load, a report or an export. */
  idleMs: 60_000,
  /** After the service has read its checkpoints, the process waits only for the rows of the first run. */
  idleAfterOpeningMs: 5_000,
  /** How often the service checks that the warehouse's file still exists. */
  fileCheckMs: 5_000,
  /** A batch is loaded once it has this many rows, or has been extracted for this long. */
  batchRowsMax: 50_000,
  batchMs: 2_000,
  /** The average number of messages in one chunk of a rebuild of the report tables. */
  rebuildRowsMax: 200_000,
  pageTimeoutMs: 5_000,
  /** How often a run reports its progress to the command line. */
  progressMs: 200,
  bodyBytesMax: 4 * 1024 * 1024,
} as const;
