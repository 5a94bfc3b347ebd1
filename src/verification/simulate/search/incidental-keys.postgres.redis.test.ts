import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';
import { redisClientSource } from '../programs/testing/redis-client.ts';

const program = {
  schema: 'CREATE TABLE notes (id serial)',
  requests: [['GET /total'], ['POST /add']],
  routes: `${redisClientSource}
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
