import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';

/** A real client would load hundreds of modules at each restart. */
const client = String.raw`async function redis(...words) {
  const socket = require('net').connect(6379);
  const lines = words.map(String).flatMap((word) => ['$' + word.length, word]);
  socket.write(['*' + words.length, ...lines, ''].join('\r\n'));
  const [reply] = await require('events').once(socket, 'data');
  socket.end();
  return String(reply).split('\r\n')[1];
}`;

const program = {
  schema: 'CREATE TABLE notes (id serial)',
  requests: [['GET /total'], ['POST /add']],
  routes: `${client}
    route('GET /total', () => redis('GET', 'app:total'));
    route('POST /add', async () => redis('SET', 'app:total', Number(await redis('GET', 'app:total')) + 10));

    let isCached = false;
    let count = 0;
    middleware.push(async () => {
      count += 1;
      if (!isCached && !(await redis('GET', 'app:a:all'))) await redis('SET', 'app:a:all', 'yes');
      isCached = true;
    });
    setInterval(() => {
      if (count > 0) redis('INCRBY', 'app:b:all', count);
      count = 0;
    }, 5000);`,
};

it('leaves out a two-level cache and a buffered counter, and finds the race beside them', async () => {
  const { failures, exploration } = await exploreProgram(program, { faults: [] });

  expect(failures.map(({ id }) => id)).toEqual(['race:POST-/add-redis.app:redis.app.value']);
  expect(exploration.untested.map(({ subject }) => subject)).toEqual(['app:a:*', 'app:b:*']);
});
