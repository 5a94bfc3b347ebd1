import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';
import { redisClientSource } from '../programs/testing/redis-client.ts';

const addTen = (lock) => `const [{ cents }] = await query('SELECT cents FROM cards ${lock}');
  await query('UPDATE cards SET cents = $1', cents + 10);`;
const insertOnce = (
  lock,
) => `if ((await query("SELECT FROM names WHERE name = 'ada' ${lock}")).length) return 409;
  await query("INSERT INTO names VALUES ('ada')");`;
const markInRedis = `if (await redis('GET', 'bonus:1')) return 409;
  await query('UPDATE cards SET cents = cents + 10');
  await redis('SETEX', 'bonus:1', 3600, 'paid');`;
const nextNumber = `await transactionIf(true, async (query) => {
  await query('SELECT FROM cards');
  const [{ count }] = await query('SELECT count(*) FROM names');
  await query('INSERT INTO names VALUES ($1)', count);
  await query('UPDATE cards SET cents = cents + 1');
});`;
const besideCache = addTen('').replace('\n', "await redis('GET', 'rates:1');");

it.each([
  ['a read without a lock', addTen(''), /^Read with SELECT … FOR UPDATE/],
  ['a read without a lock, and then a cache', besideCache, /^Read with SELECT … FOR UPDATE/],
  ['a read whose lock has ended', addTen('FOR UPDATE'), /^$/],
  ['a check before an insert', insertOnce(''), /^If the check.*unique constraint.*ON CONFLICT/],
  ['a locking check that finds no row', insertOnce('FOR UPDATE'), /^If the check.*unique constraint/],
  ['a count before an insert, in a transaction', nextNumber, /^If the check.*one common lock/],
  ['a mark in Redis that guards a table', markInRedis, /^Read and write in one Redis command/],
])('fits the remedy to %s', async (_, handler, remedy) => {
  const program = {
    schema: 'CREATE TABLE names (name text); CREATE TABLE cards (cents int); INSERT INTO cards VALUES (0)',
    requests: [['POST /run']],
    routes: `${redisClientSource} route('POST /run', async () => { ${handler} });`,
  };
  const { failures } = await exploreProgram(program, { faults: [] });

  expect(failures.map((each) => each.remedy)).toEqual([expect.stringMatching(remedy)]);
});
