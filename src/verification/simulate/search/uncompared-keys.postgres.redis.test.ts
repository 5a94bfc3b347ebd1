import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';
import { redisClientSource } from '../programs/testing/redis-client.ts';

const token = 'b7e1c0de5a9f4d3c8e2a6f01';
const headers = { authorization: token };

/** Returns the warnings about a program whose two requests run `change` on their session, and save it. */
async function warningsFor(change, { body = { name: 'dark' }, ...options } = {}) {
  const program = {
    schema: 'CREATE TABLE notes (id serial)',
    requests: [['POST /start'], ['POST /one', { headers, body }], ['POST /two', { headers, body }]],
    routes: `${redisClientSource}
      const key = 'sess:${token}';
      const save = (session) => redis('SETEX', key, 3600, JSON.stringify(session)).then(() => ({}));
      route('POST /start', () => save({ views: 1, expires: new Date() }));
      for (const field of ['one', 'two'])
        route('POST /' + field, async ({ body }) => {
          const session = JSON.parse((await redis('GET', key)) || 'null');
          if (!session) return 401;
          ${change};
          return save(session);
        });`,
  };
  const { exploration, failures } = await exploreProgram(program, { faults: [], redis: true, ...options });
  expect(failures).toEqual([]);
  return exploration.notes;
}

const setField = 'session[field] = body.name';

it('warns once of the requests that only overwrite a session', async () => {
  expect(await warningsFor(setField)).toEqual([expect.stringMatching(/redis\.sess.*not compared/)]);
});

it.each([
  ['a sign-in', setField, { body: { name: 'ada', password: 'correct horse' } }],
  ['a counter', 'session.views += 1'],
  ['a renewed expiry', 'session.expires = new Date(Date.now() + 3600e3)'],
  [
    'a cache fill',
    "if (!(await redis('GET', 'page:' + field))) await redis('SETEX', 'page:' + field, 9, 'a')",
  ],
  ['a request that also writes a row', `${setField}; await query('INSERT INTO notes DEFAULT VALUES')`],
  ['keys that the scenario ignores', setField, { ignore: ['redis.sess'] }],
])('does not warn of %s', async (_, change, options = {}) => {
  expect(await warningsFor(change, options)).toEqual([]);
});
