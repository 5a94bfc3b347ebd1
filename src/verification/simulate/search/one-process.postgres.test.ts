import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';

const connections = {
  'one client': 'const shared = pool.connect(); const withClient = async (work) => work(await shared);',
  'one client behind a mutex': `const shared = pool.connect();
    let last = Promise.resolve();
    const withClient = (work) => (last = last.catch(() => {}).then(async () => work(await shared)));`,
  'a pool of one': 'pool.options.max = 1;',
  'a pool of one that gives up quickly':
    'Object.assign(pool.options, { max: 1, connectionTimeoutMillis: 100 });',
};
const fromPool = `async function withClient(work) {
  const client = await pool.connect();
  return work(client).finally(() => client.release());
}`;

const program = (name, requests) => ({
  schema: `CREATE TABLE teams (name text PRIMARY KEY); CREATE TABLE seats (team text, number int);
    CREATE TABLE tags (name text PRIMARY KEY); INSERT INTO tags VALUES ('taken')`,
  requests,
  routes: `${connections[name]} ${name.includes('pool') ? fromPool : ''}
    const atomically = (...statements) => withClient(async (client) => {
      await client.query('BEGIN');
      try {
        for (const statement of statements) await client.query(statement);
        await client.query('COMMIT');
      } catch {
        await client.query('ROLLBACK');
        return 409;
      }
    });
    route('POST /teams', () =>
      atomically("INSERT INTO teams VALUES ('red')", "INSERT INTO seats VALUES ('red', 1)"));
    route('POST /tags', () => atomically("INSERT INTO tags VALUES ('taken')"));`,
});
const requests = [['POST /teams'], ['POST /tags', { status: 409 }]];

it('finds the rollback of a repeated request on a shared connection', async () => {
  const { failures } = await exploreProgram(program('one client', [['POST /teams']]), { faults: [] });

  expect(failures[0]).toMatchObject({ subject: 'POST /teams', needsOneProcess: true });
  expect(failures[0].remedy).toContain('connection');
});

it('finds the rollback of a request that shares the connection, but no table', async () => {
  const onlyTagsFail = program('one client', requests);
  onlyTagsFail.schema = onlyTagsFail.schema.replace('teams (name text PRIMARY KEY)', 'teams (name text)');
  const { failures } = await exploreProgram(onlyTagsFail, { faults: [] });

  expect(failures[0]).toMatchObject({ operations: ['POST /teams', 'POST /tags'], needsOneProcess: true });
});

it.each(Object.keys(connections).slice(1))('passes requests that wait for %s', async (name) => {
  const { failures } = await exploreProgram(program(name, requests), { faults: [] });

  expect(failures).toEqual([]);
});

it('passes a request that uses another connection before it gives up waiting', async () => {
  const waitsLate = program('a pool of one that gives up quickly', requests);
  const readsFirst = "'POST /tags', async () => (await reader.query('SELECT FROM tags')) &&";
  waitsLate.routes = `const reader = new pool.constructor({ ...pool.options });
    ${waitsLate.routes.replace("'POST /tags', () =>", readsFirst)}`;
  const { failures } = await exploreProgram(waitsLate, { faults: [] });

  expect(failures).toEqual([]);
});

it('finds the rollback of a request that queues on the shared connection and responds 500', async () => {
  const refusesWith500 = program('one client', [['POST /teams']]);
  refusesWith500.routes = refusesWith500.routes.replace('return 409', 'return 500');
  const { failures } = await exploreProgram(refusesWith500, { faults: [] });

  expect(failures).toContainEqual(expect.objectContaining({ check: 'race', needsOneProcess: true }));
});
