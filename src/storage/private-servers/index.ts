/** PostgreSQL and Redis from the installed programs, on Unix sockets, for tests and development. */
export { chooseDatabaseOsAccount, type DatabaseOsAccount } from './account.ts';
export { findProgram } from './find-program.ts';
export { PrivatePostgres, postgresNotInstalledError } from './private-postgres.ts';
export { startTemporaryPostgres, startTemporaryRedis } from './temporary.ts';
export { testDatabaseVariable, testOnPostgresAssignment, testsOnPostgres } from './test-database.ts';
