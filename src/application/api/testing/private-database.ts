import { randomUUID } from 'node:crypto';
import type { TestPlace } from '../../../storage/database/testing/index.ts';
import { PrivatePostgres } from '../../../storage/private-servers/index.ts';

/** One server for all tests of this process. It ends with the process. */
let started: Promise<PrivatePostgres> | undefined;

/** Creates the empty database of a service with `engine: 'postgresql'`. */
export async function newPrivateDatabase(): Promise<TestPlace> {
  started ??= PrivatePostgres.start();
  const server = await started;

  const name = `test_${randomUUID()}`;
  const url = await server.database(name);
  return { place: { url }, env: { DATABASE_URL: url }, remove: () => server.drop(name) };
}
