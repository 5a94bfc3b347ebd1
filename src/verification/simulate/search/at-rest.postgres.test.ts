import { expect, it } from 'vitest';
import { filesOfProgram } from '../programs/testing/disguise.ts';
import { exploreProgram } from '../programs/testing/explore.ts';

/** `refuse` ends the handler of a name that is taken. */
const registrar = (refuse) => ({
  schema: 'CREATE TABLE names (name text PRIMARY KEY)',
  requests: [['POST /names', { body: { name: 'ada' } }]],
  routes: `route('POST /names', async ({ body }) => {
    const client = await pool.connect();
    await client.query('BEGIN');
    const added = await client.query('INSERT INTO names VALUES ($1) ON CONFLICT DO NOTHING', [body.name]);
    if (added.rowCount === 0) { ${refuse}; return 409; }
    await client.query('COMMIT');
    client.release();
  });`,
});

/** `refuse` ends the handler when the provider has failed. */
const payer = (refuse) => ({
  schema: 'CREATE TABLE payments (id int PRIMARY KEY)',
  requests: [['POST /pay']],
  routes: `route('POST /pay', async () => {
    const client = await pool.connect();
    const unlock = () => client.query('SELECT pg_advisory_unlock(7)').then(() => client.release());
    await client.query('SELECT pg_advisory_lock(7)');
    const headers = { 'idempotency-key': 'first' };
    const paid = await fetch('https://pay.invalid/charges', { method: 'POST', headers }).catch(() => ({}));
    if (!paid.ok) { ${refuse}; return 402; }
    await unlock();
  });`,
});
const externals = { 'https://pay.invalid': () => Response.json({}) };

it('names the request that keeps an advisory lock after an outside failure', async () => {
  const { failures } = await exploreProgram(payer('client.release()'), { faults: ['external'], externals });

  expect(failures.map(({ id }) => id)).toContain('held-lock:POST-/pay');
});

it.each([
  ['closes the connection', 'client.release(true)'],
  ['resets the session', "await client.query('DISCARD ALL'); client.release()"],
  ['unlocks 20 s later', 'setTimeout(unlock, 2e4)'],
])('passes a request that %s after an outside failure', async (_, refuse) => {
  const { failures } = await exploreProgram(payer(refuse), { faults: ['external'], externals });

  expect(failures.map(({ check }) => check)).not.toContain('held-lock');
});

it('names the request whose refusal leaves its transaction open', async () => {
  const { failures } = await exploreProgram(registrar('client.release()'), { faults: [] });

  expect(failures).toMatchObject([{ id: 'open-transaction:POST-/names', responses: ['409'] }]);

  const lines = filesOfProgram(registrar(''), false)['main.js'].split('\n');
  const line = lines.findLastIndex((each) => each.includes('BEGIN')) + 1;
  expect(failures[0].title).toContain(`(BEGIN at main.js:${line}`);
});

it('names the first line of an open transaction whose BEGIN has none', async () => {
  const program = registrar('client.release()');
  // Like Knex, this sends BEGIN from a callback, with no line of the program on the stack.
  const detached = `await new Promise((done) => setTimeout(client.query.bind(client), 5, 'BEGIN', done))`;
  program.routes = program.routes.replace("await client.query('BEGIN')", detached);
  const { failures } = await exploreProgram(program, { faults: [] });

  const lines = filesOfProgram(program, false)['main.js'].split('\n');
  const line = lines.findLastIndex((each) => each.includes('INSERT')) + 1;
  expect(failures[0].title).toContain(`(BEGIN before main.js:${line}`);
});

it.each([
  ['closes the connection', 'client.release(true)'],
  ['rolls back 20 s later', "setTimeout(() => client.query('ROLLBACK').then(() => client.release()), 2e4)"],
])('passes a refusal that %s', async (_, refuse) => {
  const { failures } = await exploreProgram(registrar(refuse), { faults: [] });

  expect(failures).toEqual([]);
});

/** `client` sends the statements of the lock. The recording has a read only if `hasRead` is set. */
const builder = (client, release, hasRead) => ({
  schema: 'CREATE TABLE sites (is_built boolean); INSERT INTO sites VALUES (false)',
  requests: [['POST /build'], ...(hasRead ? [['GET /sites']] : [])],
  routes: `route('GET /sites', () => query('TABLE sites'));
    route('POST /build', async () => {
      const client = ${client};
      await client.query('SELECT pg_advisory_lock(7)');
      await query('UPDATE sites SET is_built = true');
      await client.query('SELECT pg_advisory_unlock(7)');
      ${release};
    });`,
});

it('names the request that sends its unlock through the pool', async () => {
  const { failures } = await exploreProgram(builder('pool', '', true), { faults: [] });

  expect(failures.map(({ id }) => id)).toEqual(['held-lock:POST-/build']);
});

it('names the request that sends its unlock through a pool that pipelines', async () => {
  const program = builder('pool', '', true);
  // Like postgres.js, this pool sends a query to the connection with the fewest in flight.
  program.routes += `
    const lanes = [0, 1].map(() => ({ client: pool.connect(), load: 0 }));
    pool.query = async (...query) => {
      const [lane] = lanes.toSorted((a, b) => a.load - b.load);
      lane.load += 1;
      return (await lane.client).query(...query).finally(() => (lane.load -= 1));
    };`;
  const { failures } = await exploreProgram(program, { faults: [] });

  expect(failures.map(({ id }) => id)).toEqual(['held-lock:POST-/build']);
});

it.each([
  ['reads fill the pool', true],
  ['its own copies fill the pool, and wait for the lock', false],
])('passes a request that keeps its connection until the unlock, while %s', async (_, hasRead) => {
  const program = builder('await pool.connect()', 'client.release()', hasRead);
  const { result } = await exploreProgram(program, { faults: [] });

  expect(result).toBe('passed');
});

/** The request writes nothing but an expiring key. */
const counter = (count) => ({
  schema: 'CREATE TABLE notes (id serial)',
  requests: [['GET /notes']],
  routes: `const redis = require('redis').createClient({ url: process.env.REDIS_URL }).on('error', () => {});
    redis.connect();
    route('GET /notes', async () => {
      const key = 'rate:ada';
      ${count};
      return query('TABLE notes');
    });`,
});

it.each([
  ['only the first time', 'if ((await redis.incr(key)) === 1) await redis.expire(key, 600)', true],
  ['each time, so that a retry mends it', 'await redis.incr(key); await redis.expire(key, 600)', false],
  ['with the key', 'await redis.set(key, 0, { NX: true, EX: 600 }); await redis.incr(key)', false],
])('crashes a read that sets the expiry of its counter %s', async (_, count, isBuggy) => {
  const { failures, exploration } = await exploreProgram(counter(count), { faults: ['crash'] });

  expect(exploration.interrupted).toEqual(['GET /notes']);
  expect(failures.map(({ id }) => id)).toEqual(isBuggy ? ['crash:GET-/notes:redis.rate'] : []);
});
