import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { openPostgres } from './postgres.ts';
import { databaseAcceptance } from './testing/acceptance.ts';
import { newPostgres } from './testing/postgres.ts';

databaseAcceptance('PostgreSQL', newPostgres);

it('a PostgreSQL that is gone is away, and used again when it is back', async () => {
  const { place, remove } = await newPostgres();
  const { url } = place as { url: string };
  const database = await openPostgres(url);
  const nobody = await openPostgres('postgres://postgres@127.0.0.1:1/none');
  try {
    const end = 'SELECT pg_terminate_backend(pg_backend_pid())';
    await expect(database.query(end)).rejects.toMatchObject({ code: 'unavailable' });
    expect(await database.query('SELECT 1 AS one')).toEqual([{ one: 1 }]);
    await expect(nobody.query('SELECT 1')).rejects.toMatchObject({ code: 'unavailable' });
  } finally {
    await Promise.all([database.close(), nobody.close()]);
    await remove();
  }
});

/** A new database. `cut` ends its present connections without a word; after `hang` they send nothing. */
async function behindCable() {
  const { place, remove } = await newPostgres();
  const url = new URL((place as { url: string }).url);
  const { hostname, port } = url;
  const sockets: Socket[] = [];
  const cable = createServer((socket) => {
    sockets.push(socket);
    pipeline(socket, connect(Number(port), hostname), socket, () => {});
  }).listen(0, hostname);
  await once(cable, 'listening');
  url.port = String((cable.address() as AddressInfo).port);
  const database = await openPostgres(url.href);
  onTestFinished(async () => {
    await database.close();
    cable.close();
    await remove();
  });
  const cut = (): void => {
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  const hang = (): void => {
    for (const socket of sockets) socket.pause();
  };
  return { database, cut, hang };
}

it.each(['before', 'in'])(
  'a connection that breaks %s a transaction ends that, and no more',
  async (when) => {
    const { database, cut } = await behindCable();
    await database.query('CREATE TABLE notes (id INTEGER)');
    if (when === 'before') cut();
    const done = database.exclusively(function* () {
      yield { sql: 'INSERT INTO notes VALUES (1)' };
      cut();
    });
    await expect(done).rejects.toMatchObject({ code: 'unavailable' });
    expect(await database.query('SELECT id FROM notes')).toEqual([]);
  },
);

it('who hangs in a transaction loses it, and the others go on', { timeout: 15_000 }, async () => {
  const { database, hang } = await behindCable();
  await database.query('CREATE TABLE notes (id INTEGER)');
  const hangs = Promise.withResolvers<void>();
  const first = database.exclusively(function* () {
    yield { sql: 'INSERT INTO notes VALUES (1)' };
    hang();
    hangs.resolve();
  });
  await hangs.promise;
  const second = database.exclusively(function* () {
    yield { sql: 'INSERT INTO notes VALUES (2)' };
  });
  await Promise.all([second, expect(first).rejects.toMatchObject({ code: 'unavailable' })]);
  expect(await database.query('SELECT id FROM notes')).toEqual([{ id: 2 }]);
});
