import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { holdfastBin, nodeOutput } from '../../../foundation/host/testing/index.ts';
import { withSimulation } from '../../../operations/scenario/index.ts';
import { postgresUrl } from '../../../storage/database/testing/postgres/index.ts';
import { describeExplorationCoverage } from '../report/exploration.ts';
import { filesOfProgram } from './testing/disguise.ts';
import { exploreProgram } from './testing/explore.ts';
import { temporaryProject } from './testing/project.ts';

/** The race that is met first only causes an error. The other one loses a vote. */
const poll = {
  schema: `CREATE TABLE polls (data jsonb); INSERT INTO polls VALUES ('{"title": "Lunch", "votes": 40}');
    CREATE TABLE topics (name text PRIMARY KEY)`,
  requests: [['POST /topics'], ['POST /votes'], ['GET /health']],
  routes: `route('GET /health', () => ({}));
    route('POST /topics', async () => {
      if (!(await query('SELECT FROM topics')).length) await query("INSERT INTO topics VALUES ('food')");
    });
    route('POST /votes', async () => {
      const [{ data }] = await query('SELECT data FROM polls');
      await query('UPDATE polls SET data = $1', { ...data, votes: data.votes + 1 });
    });`,
};

it('writes the findings to an accept list, the worst first, and then fails only for a new one', async () => {
  const cwd = temporaryProject({
    ...filesOfProgram(poll, false),
    'settings.mjs': "export default { faults: [], programs: { polls: { main: 'main.js' } } };",
  });
  const flags =
    'settings.mjs --schema schema.sql --requests use.har --seeds 0 --accept known.json --update';
  const command = [holdfastBin, 'simulate', ...flags.split(' '), '--postgres', postgresUrl];
  expect(await nodeOutput(command, { cwd })).toContain('Simulating the requests in use.har on');

  const entries = Object.entries(JSON.parse(readFileSync(join(cwd, 'known.json'), 'utf8')));
  expect(entries.map(([id]) => id)).toEqual([
    'race:POST-/votes-polls:polls.data',
    'error:POST-/topics:racing-itself',
  ]);
  expect(entries.map(([, { harm }]) => harm)).toEqual(['lost-write', 'wrong-response']);

  const { message } = await exploreProgram(poll, {
    faults: [],
    accept: Object.fromEntries(entries.slice(1)),
  });
  expect(message).toMatch(/3 operations: 2 raced and 0 interrupted.* 1 ran only undisturbed/);
  expect(message).toContain(
    '1 finding:\n\n 1. Lost write: `polls.data.votes` is 41; in any serial order it is 42',
  );
});

it('fails a transaction that waits for its own pool, but not for another pool', async () => {
  const program = {
    schema: 'CREATE TABLE flags (name text)',
    requests: [['GET /own'], ['GET /other']],
    routes: `const other = queryOn(new (require('pg').Pool)({ ...pool.options, max: 2 }));
      route('GET /own', () => transactionIf(true, () => query('SELECT FROM flags')));
      route('GET /other', () => transactionIf(true, () => other('SELECT FROM flags')));`,
  };
  const { exploration } = await exploreProgram(program, { faults: [] });
  expect(exploration.findings).toMatchObject([{ id: 'pool:GET-/own', severity: 'failure' }]);
});

it('replays a recording at its date, in the program and in the database', async () => {
  const program = {
    date: '2025-03-04T10:20:30Z',
    schema: 'CREATE TABLE offers AS SELECT now() AS since',
    requests: [['GET /offers']],
    routes: `route('GET /offers', async () => {
      const [{ since, at }] = await query('SELECT since, now() AS at FROM offers');
      return [since, at, new Date()].every((time) => time.toJSON().startsWith('2025-03-04T10')) ? {} : 410;
    });`,
  };
  expect(await exploreProgram(program, { faults: [] })).toMatchObject({ result: 'passed' });
});

it('lists an excused difference, and still judges the other one in the same trial', async () => {
  const program = {
    schema: `CREATE TABLE sales (id int PRIMARY KEY); CREATE TABLE dues (cents int);
      CREATE TABLE audit (id serial, what text)`,
    requests: [['POST /sales']],
    routes: `route('POST /sales', async () => {
      if (!(await query('INSERT INTO sales VALUES (1) ON CONFLICT DO NOTHING RETURNING id')).length) return;
      await query("INSERT INTO audit (what) VALUES ('sold'); INSERT INTO dues VALUES (900)");
    });`,
  };
  const { failures, exploration } = await exploreProgram(program, { faults: ['crash'] });
  expect(failures).toMatchObject([{ differsIn: ['dues'] }]);
  expect(exploration.excused).toMatchObject([{ place: 'audit', row: 'id=* what="sold"' }]);
});

/** In a race, the second checkout takes a path that no serial order has. */
const checkoutEndingIn = (ending) => ({
  schema: `CREATE TABLE carts (open boolean, note text); INSERT INTO carts VALUES (true);
    CREATE TABLE orders (number int, state text)`,
  requests: [['POST /checkout']],
  routes: `route('POST /checkout', async () => {
    if (!(await query('SELECT FROM carts WHERE open')).length) return 409;
    const [{ number }] = await query('INSERT INTO orders SELECT count(*) FROM orders RETURNING number');
    if (number > 0) { ${ending} }
    await query('UPDATE carts SET open = false');
    return { number };
  });`,
});

it('does not take a second successful order for the residue of a cleanup', async () => {
  const program = checkoutEndingIn(`await query("UPDATE carts SET note = 'returning'");`);
  const { failures } = await exploreProgram(program, { faults: [] });
  expect(failures[0]).toMatchObject({ check: 'race', rank: 1 });
});

it('only warns of the order that a refused call has cancelled', async () => {
  const program = checkoutEndingIn(
    `await query("UPDATE orders SET state = 'void' WHERE number > 0"); return 409;`,
  );
  const { exploration } = await exploreProgram(program, { faults: [] });
  expect(exploration.findings).toMatchObject([{ check: 'residue', severity: 'warning' }]);
});

it('goes on past an accepted leftover to a worse harm under the same id', async () => {
  // The second check catches only a call that was overtaken before it.
  const program = {
    schema:
      'CREATE TABLE carts (open boolean); INSERT INTO carts VALUES (true); CREATE TABLE orders (cents int)',
    requests: [['POST /checkout']],
    routes: `route('POST /checkout', async () => {
      if (!(await query('SELECT FROM carts WHERE open')).length) return 409;
      await query('INSERT INTO orders VALUES (500)');
      if (!(await query('SELECT FROM carts WHERE open')).length) return 409;
      await query('UPDATE carts SET open = false');
    });`,
  };
  const id = 'race:POST-/checkout-carts:orders';
  const accepting = (entry) => exploreProgram(program, { faults: [], accept: { [id]: entry } });

  const { message } = await accepting({ reason: 'Harmless.', harm: 'leftover-row' });
  expect(message).toContain(`${id} is accepted as leftover-row, but is now double-success.`);
  expect(message).not.toContain('was not found');

  const { result, exploration } = await accepting('Harmless.');
  expect(result).toBe('passed');
  expect(describeExplorationCoverage(exploration).join()).toMatch(
    /accepts any harm.*"harm": "double-success"/,
  );
});

it('sees a lost update in the last digit of a big integer', async () => {
  const program = {
    schema: 'CREATE TABLE meters (n bigint); INSERT INTO meters VALUES (4000000000000000000)',
    requests: [['POST /tick']],
    routes: `route('POST /tick', async () => {
      const [{ n }] = await query('TABLE meters');
      await query('UPDATE meters SET n = $1', BigInt(n) + 1n);
    });`,
  };
  const { failures } = await exploreProgram(program, { faults: [] });
  expect(failures[0].harm).toMatch(/4000000000000000001.*4000000000000000002/);
});

/** The set-up may run once. `guard` comes before its check. */
const installer = (guard) => ({
  schema: 'CREATE TABLE workspaces (name text); CREATE TABLE group_users (name text)',
  requests: [['POST /setup']],
  routes: `const { Kysely, PostgresDialect, sql } = require('kysely');
    const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
    route('POST /setup', () => db.transaction().execute(async (tx) => {
      await sql.raw('${guard}').execute(tx);
      if (await tx.selectFrom('workspaces').selectAll().executeTakeFirst()) return 403;
      await tx.insertInto('workspaces').values({ name: 'Acme' }).execute();
      await tx.insertInto('group_users').values({ name: 'ada' }).execute();
    }));`,
});

it('heads a race with the table at which its call was held, and keeps the id', async () => {
  const { failures, message } = await exploreProgram(installer('SELECT'), { faults: [] });

  expect(message).toMatch(/ 1\. .*`workspaces` has a row more/);
  expect(failures[0].differsIn).toEqual(['group_users', 'workspaces']);
});

it.each(['LOCK workspaces', 'SELECT pg_advisory_xact_lock(1)'])(
  'passes a set-up that begins with %s',
  async (guard) => {
    expect((await exploreProgram(installer(guard), { faults: [] })).result).toBe('passed');
  },
);

it.each([
  ['an idle timer of a package', "require('loop')(async () => {}, 20_000)", []],
  [
    'a timer of the program',
    "setInterval(() => query('DELETE FROM topics'), 20_000)",
    [expect.stringMatching(/before it had tried the timer at main\.js:\d+\.$/)],
  ],
])('warns only of code that the user knows, if the time runs out before %s', async (_, timer, causes) => {
  const cwd = temporaryProject(filesOfProgram({ ...poll, routes: poll.routes + timer }, false));
  const programs = { app: { main: 'main.js', schema: 'schema.sql', requests: 'use.har', cwd } };
  let isRacing = false;
  const order = {
    seed: 1,
    isOutOfTime: () => isRacing,
    onActivity(activity) {
      isRacing ||= activity.startsWith('racing');
    },
  };

  const options = { programs, postgres: postgresUrl, reportFolder: cwd };
  const untested = [];
  await withSimulation(options, String, async (simulation) => {
    untested.push(...(await simulation.explore(order)).untested);
  });

  expect(untested.at(-1).cause).toContain('its time ran out');
  expect(untested.map(({ cause }) => cause).filter((cause) => cause.includes('had tried'))).toEqual(causes);
});
