import { randomUUID } from 'node:crypto';
import { newSqlite, type TestPlace } from '../../../storage/database/testing/index.ts';
import {
  PrivatePostgres,
  testOnPostgresAssignment,
  testsOnPostgres,
} from '../../../storage/private-servers/index.ts';
import type { ServiceDefinition } from '../../service/index.ts';

/** One server for all tests of this process. It ends with the process. */
let started: Promise<PrivatePostgres> | undefined;

/** Creates the empty database of a service whose test names none. */
export function newDefaultDatabase({ database }: ServiceDefinition): Promise<TestPlace> {
  if (testsOnPostgres()) return newPrivateDatabase(`${testOnPostgresAssignment} is set`);
  return database?.engine === 'postgresql' ? newPrivateDatabase() : newSqlite();
}

async function newPrivateDatabase(reason?: string): Promise<TestPlace> {
  started ??= PrivatePostgres.start(reason);
  const server = await started;

  const name = `test_${randomUUID()}`;
  const url = await server.database(name);
  return { place: { url }, env: { DATABASE_URL: url }, remove: () => server.drop(name) };
}
