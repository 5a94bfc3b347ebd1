import { randomBytes } from 'node:crypto';
import pg from 'pg';
import type { TestPlace } from '../place.ts';

/** The server that tests share. Its port may come from PGPORT, and a password from PGPASSWORD. */
export const serverUrl: string = `postgres://postgres@127.0.0.1:${process.env.PGPORT ?? 5432}`;

/** Creates an empty database on the local server. */
export async function newPostgres(): Promise<TestPlace & { readonly place: { readonly url: string } }> {
  const name = `holdfast_test_${randomBytes(6).toString('hex')}`;
  await askPostgres(`CREATE DATABASE ${name}`).catch((cause: unknown) => {
    const text = `This test needs a PostgreSQL at ${serverUrl}: start one, and set PGPASSWORD if it asks.`;
    throw new Error(text, { cause });
  });
  const url = `${serverUrl}/${name}`;
  return {
    place: { url },
    env: { DATABASE_URL: url },
    async remove() {
      await askPostgres(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
    },
  };
}

/** Runs SQL on a connection of its own, and returns the rows of the last statement. */
export async function askPostgres(
  sql: string,
  url = `${serverUrl}/postgres`,
): Promise<readonly Record<string, unknown>[]> {
  const client = new pg.Client({ connectionString: url, connectionTimeoutMillis: 5_000 });
  client.on('error', () => {});
  await client.connect();
  try {
    return [await client.query(sql)].flat().at(-1)?.rows ?? [];
  } finally {
    await client.end();
  }
}
