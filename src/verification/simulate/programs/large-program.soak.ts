import { expect, it } from 'vitest';
import { holdfastBin, TestProcess } from '../../../foundation/host/testing/index.ts';
import { limits } from '../primitives/limits.ts';
import { filesOfProgram } from './testing/disguise.ts';
import { temporaryProject } from './testing/project.ts';

const token = 'Token0123456789abcdef';

const manyModules = `for (let count = 0; count < ${limits.quickStartModulesMax / 2}; count++) {
  require('./part.js');
  delete require.cache[require.resolve('./part.js')];
}`;

async function explore(workers, { routes, ...rest }) {
  const cwd = temporaryProject({
    ...filesOfProgram({ ...rest, routes: manyModules + routes }, false),
    'part.js': '',
    'settings.mjs': 'export default { faults: [] };',
  });
  const flags = '--program main.js --schema schema.sql --requests use.har --json'.split(' ');
  const args = [holdfastBin, 'simulate', 'settings.mjs', ...flags, '--workers', workers];
  const { out, err } = await new TestProcess(args, { cwd }).result();
  return { ...JSON.parse(out).exploration, stderr: err };
}

/** It remembers paid carts, which restoring the tables does not undo. */
const program = {
  schema: `CREATE TABLE carts (token uuid DEFAULT gen_random_uuid(), number int, paid boolean DEFAULT false);
    CREATE TABLE payments (cents int)`,
  requests: [
    ['POST /carts', { reply: { token } }],
    ['POST /pay', { body: { token } }],
  ],
  routes: `const paid = new Set();
    route('POST /carts', async () => {
      const { length } = await query('SELECT FROM carts');
      return (await query('INSERT INTO carts (number) VALUES ($1) RETURNING token', length))[0];
    });
    route('POST /pay', ({ body }) => paid.has(body.token) ? 409 : transactionIf(true, async (query) => {
      if (!(await query('SELECT FROM carts WHERE token = $1 AND NOT paid', body.token)).length) return 409;
      await query('UPDATE carts SET paid = true WHERE token = $1', body.token);
      await query('INSERT INTO payments VALUES (500)');
      paid.add(body.token);
    }));`,
};

it.each(['1', '2'])(
  'finds both races of a program that is slow to start with --workers %s',
  async (workers) => {
    expect(await explore(workers, program)).toMatchObject({
      findings: [{ id: 'race:POST-/pay-carts:payments' }, { id: 'race:POST-/carts-carts:carts.number' }],
      pairs: 4,
      untested: [],
    });
  },
  240_000,
);

it('lets the deferred work of the last call end before it restores the tables', async () => {
  const { findings, raced } = await explore('1', {
    schema: `CREATE TABLE notes (id serial PRIMARY KEY, is_new boolean DEFAULT true);
      CREATE TABLE stamps (note_id int REFERENCES notes)`,
    requests: [['POST /notes']],
    routes: `route('POST /notes', async () => {
        await query('SELECT FROM notes');
        await query('INSERT INTO notes DEFAULT VALUES');
        poll();
      });
      async function poll() {
        const notes = await query('UPDATE notes SET is_new = false WHERE is_new RETURNING id');
        await require('timers/promises').setTimeout(300);
        for (const { id } of notes) await query('INSERT INTO stamps VALUES ($1)', id);
      }`,
  });
  expect({ findings, raced }).toEqual({ findings: [], raced: ['POST /notes'] });
}, 240_000);

const profileRoutes = `route('POST /city', () => query("UPDATE users SET city = 'Oslo'"));
  route('POST /name', async () => {
    const [{ city }] = await query('TABLE users');
    await query("UPDATE users SET name = 'Ann', city = $1", city);
  });`;

it('races two different writes of a program that is slow to start', async () => {
  const { findings, stderr } = await explore('1', {
    schema: "CREATE TABLE users (name text, city text); INSERT INTO users VALUES ('', '')",
    requests: [['POST /name'], ['POST /city']],
    routes: profileRoutes,
  });
  expect(findings).toMatchObject([{ id: 'race:POST-/name-users:users.city' }]);
  expect(stderr).toContain('Found race:POST-/name-users:users.city: `users.city` is');
}, 240_000);

it('does not wait for deferred work that would undo a recorded call', async () => {
  const { reached } = await explore('1', {
    schema: 'CREATE TABLE seats (state text)',
    requests: [['POST /hold'], ['POST /buy']],
    routes: `route('POST /hold', async () => {
        await query("INSERT INTO seats VALUES ('held')");
        setTimeout(() => query("DELETE FROM seats WHERE state = 'held'"), 2000);
      });
      route('POST /buy', async () => {
        const sold = await query("UPDATE seats SET state = 'sold' WHERE state = 'held' RETURNING 1");
        if (sold.length === 0) return 409;
      });`,
  });
  expect(reached).toEqual(['POST /hold', 'POST /buy']);
}, 240_000);

const liveParent = 'SELECT FROM pages WHERE id = 1 AND NOT is_trashed';

/** A move reads its table often. Only its last read keeps it from putting a page into a trashed one. */
const wiki = ({ lock = '', condition = 'true' }) => ({
  schema: `CREATE TABLE pages (id int, parent int, is_trashed boolean DEFAULT false);
    INSERT INTO pages VALUES (1), (2); CREATE TABLE feed (text text)`,
  requests: [['POST /move'], ['POST /trash']],
  routes: `route('POST /move', async () => {
      for (let count = 0; count < 6; count++) await query('SELECT FROM pages WHERE id = 2');
      const moved = await transactionIf(${lock !== ''}, async (query) =>
        (await query('${liveParent} ${lock}')).length > 0
          ? query('UPDATE pages SET parent = 1 WHERE id = 2 AND ${condition} RETURNING id')
          : []);
      if (moved.length === 0) return 404;
      await query("INSERT INTO feed VALUES ('moved')");
    });
    route('POST /trash', () => transactionIf(true, async (query) => {
      await query('UPDATE pages SET is_trashed = true WHERE id = 1');
      await query('UPDATE pages SET is_trashed = true WHERE parent = 1');
    }));`,
});

it('holds a call after its last check before it turns to other calls', async () => {
  const { schema, requests, routes } = wiki({});
  const { stderr } = await explore('1', {
    schema: `${schema}; CREATE TABLE users (name text, city text); INSERT INTO users VALUES ('', '')`,
    requests: [...requests, ['POST /name'], ['POST /city']],
    routes: routes + profileRoutes,
  });

  // Of equally bad findings, only the first is announced.
  expect(stderr).toContain('Found race:POST-/move-pages:pages.is_trashed');
}, 240_000);

it.each([
  ['locks the parent', { lock: 'FOR SHARE' }],
  ['repeats its check in the write', { condition: `EXISTS (${liveParent} FOR SHARE)` }],
])(
  'passes a move that %s',
  async (_, guard) => {
    expect((await explore('1', wiki(guard))).findings).toEqual([]);
  },
  240_000,
);
