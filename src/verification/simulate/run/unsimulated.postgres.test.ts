import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';

/** Sends what a cursor of pg-cursor or pg-query-stream does. */
const cursor = `new Promise(async () => (await pool.connect()).query({
  submit(connection) {
    connection.stream.cork();
    connection.parse({ text: 'TABLE jars' });
    connection.bind({});
    connection.flush();
    connection.stream.uncork();
  },
  handleError() {},
}))`;

const jar = (requests, routes = '') => ({
  schema: 'CREATE TABLE jars (cents int); INSERT INTO jars VALUES (0)',
  requests: requests.map((line) => [line]),
  routes: `route('GET /export', () => ${cursor});
    route('POST /tips', async () => {
      const [{ cents }] = await query('TABLE jars');
      await query(FIXED ? 'UPDATE jars SET cents = cents + 5' : 'UPDATE jars SET cents = ' + (cents + 5));
    });
    ${routes}`,
});

it('finds the bug of a request that follows one with a cursor', async () => {
  const { failures } = await exploreProgram(jar(['GET /export', 'POST /tips']), { faults: [] });

  expect(failures.map(({ id }) => id)).toEqual(['race:POST-/tips-jars:jars.cents']);
});

it.each([true, false])('reports that request once as untested, if explore is %s', async (explore) => {
  const options = { isFixed: true, faults: [], seeds: 1, explore };
  const { result, untested, outcomes } = await exploreProgram(jar(['GET /export', 'POST /tips']), options);

  expect(result).toBe('incomplete');
  expect(untested).toMatchObject([{ subject: 'GET /export', remedy: expect.stringContaining('a cursor') }]);
  expect(outcomes['POST /tips']).toEqual({ ok: 1 });
});

it.each([
  ['no other request remains', jar(['GET /export'])],
  ['it belongs to no request', jar(['POST /tips', 'GET /none'], `setTimeout(() => ${cursor}, 5000);`)],
])('ends the run at a cursor if %s', async (_, program) => {
  await expect(exploreProgram(program, { faults: [] })).rejects.toThrow('it used a cursor');
});

it.each([
  ['in pages', "query('SELECT * FROM jars ORDER BY cents LIMIT 100')"],
  [
    'through a cursor in SQL',
    `transactionIf(true, async (query) => {
      await query('DECLARE rest CURSOR FOR TABLE jars');
      return query('FETCH 100 FROM rest');
    })`,
  ],
])('leaves out nothing if an export reads %s', async (_, read) => {
  const program = jar(['GET /rows', 'POST /tips'], `route('GET /rows', () => ${read});`);

  expect((await exploreProgram(program, { isFixed: true, faults: [] })).result).toBe('passed');
});
