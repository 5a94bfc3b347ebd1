import { expect, it } from 'vitest';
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
});

it.each([
  ['closes the connection', 'client.release(true)'],
  ['rolls back 20 s later', "setTimeout(() => client.query('ROLLBACK').then(() => client.release()), 2e4)"],
])('passes a refusal that %s', async (_, refuse) => {
  const { failures } = await exploreProgram(registrar(refuse), { faults: [] });

  expect(failures).toEqual([]);
});
