/**
 * Exported for `holdfast/simulate`, which injects faults between a `Database` and its SQLite or PostgreSQL
 * backend, and for `holdfast db`.
 */
export type { DatabaseEngine, TransactionSession } from '../engine.ts';
export { DatabaseUnavailable, OutcomeUnknownError } from '../errors.ts';
export { nestedCommentRefusalOf } from '../migrations/comments.ts';
export { migrationStepsOf } from '../migrations/list.ts';
export { readMigrationFile } from '../migrations/reading.ts';
export { splitSqlStatements } from '../migrations/statements.ts';
export { databaseEngineFactory, openDatabaseOnEngine } from '../open.ts';
export {
  mapSqlSegments,
  quoteIdentifier,
  quoteLiteral,
  stripSqlLiteralsAndComments,
  tokenizeSql,
  usesPlatformTables,
} from '../sql-text.ts';
export { generateTableTypes } from '../table-types/table-types.ts';
export { expandTypePlaceholders } from '../values/types.ts';
