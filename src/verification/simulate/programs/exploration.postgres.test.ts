import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatJunitXml } from '../report/junit.ts';
import { expectResultToSurvive, exploreProgram } from './testing/explore.ts';
import releasedIds from './testing/finding-ids-0.4.0.json' with { type: 'json' };
import { noisyPrograms } from './testing/noisy-programs.ts';
import { plainPrograms } from './testing/plain-programs.ts';

const doubleSpend = plainPrograms['double spend'];
const accepting = (ids) => Object.fromEntries(ids.map((id) => [id, 'It is known.']));

// The soak test has every program in many disguises, with all faults.
it.each([
  ['double spend', 1, []],
  ['writes in a function and a trigger', 2, ['crash']],
  ['last place for two users', 3, []],
  ['deadlock with a cascade', 4, []],
  ['write skew behind procedures', 6, []],
  ['last of two admins', 6, []],
  ['operations that were recorded on different rows', 6, []],
  ['claim that a poller abandons', 902, ['crash']],
  ['claim that a timer abandons', 6, ['crash']],
  ['recall that a poller overwrites', 6, []],
  ['recall that a loop in a package overwrites later', 6, []],
  ['session that outlives its sign-out', 6, []],
])('finds the %s in disguise %i, and passes its correction', (name, seed, faults) =>
  expectResultToSurvive(name, seed, { faults }),
);

it('lets an id of 0.4.0 accept its finding, whose report begins with the harm', async () => {
  const accept = accepting(releasedIds['double spend']);
  const { result, exploration } = await exploreProgram(doubleSpend, { accept, faults: [] });

  const [finding] = exploration.findings;
  expect(result).toBe('passed');
  expect(finding).toMatchObject({ id: 'race:POST-/pay-cards:cards.cents', severity: 'accepted' });
  expect(finding.harm).toBe('`cards.cents` is 30; in any serial order it is 10 (row id=1 cents=30)');
  expect(readFileSync(finding.page, 'utf8')).toMatch(/<b>#2 POST \/pay.*<b>#2<\/b> POST \/pay/s);
});

it('goes on past an accepted difference to another one in the same call', async () => {
  const program = {
    schema: 'CREATE TABLE t (a int, b int, c int); INSERT INTO t VALUES (0, 0, 0)',
    requests: [['POST /add']],
    routes: `route('POST /add', async () => {
      for (const column of 'abc') await query('UPDATE t SET ' + column + ' = ' + column + ' + 10');
    });`,
  };
  const { failures } = await exploreProgram(program, {
    accept: accepting(['crash:POST-/add:t.a']),
    faults: ['crash'],
  });
  expect(failures.map(({ id }) => id)).toEqual(['crash:POST-/add:t.a+t.b']);
});

it('passes a program with a request log, a heartbeat and work at its start, with one warning', async () => {
  const program = {
    schema: 'CREATE TABLE notes (id serial); CREATE TABLE a (n int, id uuid); CREATE TABLE b (n int)',
    requests: [['POST /notes'], ['POST /drafts']],
    routes: `query('INSERT INTO a SELECT count(*), gen_random_uuid() FROM notes').catch(() => {});
      setInterval(() => query('INSERT INTO b VALUES (1)').catch(() => {}), 3000);
      for (const path of ['notes', 'drafts'])
        route('POST /' + path, () => query('INSERT INTO notes DEFAULT VALUES'));`,
  };
  const { result, warnings } = await exploreProgram(program, { disguise: { noise: ['request log'] } });
  expect(result).toBe('passed');
  expect(warnings).toEqual([expect.stringMatching(/^`served` may differ.*\n +The same cause: .*drafts/s)]);
});

it.each(Object.keys(noisyPrograms))('only warns of %s, with random names', async (name) => {
  const { result, message, warnings } = await exploreProgram(noisyPrograms[name], {
    disguise: { names: 'random' },
    faults: noisyPrograms[name].faults ?? ['crash'],
  });
  expect(result, message).toBe('passed');
  expect(warnings).toEqual([expect.stringContaining('may differ')]);
});

it('goes on past an accepted server error to one that a race causes', async () => {
  const program = {
    schema: 'CREATE TABLE names (name text PRIMARY KEY)',
    requests: [
      ['POST /names', { body: { name: 'ada' } }],
      ['POST /names', { status: 500 }],
    ],
    routes: `route('POST /names', async ({ body }) => {
      if ((await query('SELECT FROM names WHERE name = $1', body.name.trim())).length) return 409;
      await query('INSERT INTO names VALUES ($1)', body.name);
    });`,
  };
  const accept = accepting(['error:POST-/names:500-at-start']);
  const { exploration } = await exploreProgram(program, { accept, faults: [] });
  expect(exploration.findings).toMatchObject([
    { severity: 'accepted' },
    { severity: 'failure', id: 'error:POST-/names:racing-itself' },
  ]);
});

it('is incomplete if recorded calls are refused in the replay, even with status 200', async () => {
  const program = {
    schema: 'CREATE TABLE t (n int)',
    requests: [
      ['POST /fine'],
      ['POST /graphql'],
      ['POST /soft', { reply: { ok: true } }],
      ['POST /limited'],
    ],
    routes: `route('POST /fine', () => ({}));
      route('POST /graphql', () => ({ data: null, errors: [{ message: 'Sign in first' }] }));
      route('POST /soft', () => ({ ok: false }));
      route('POST /limited', () => 429);`,
  };
  const summary = await exploreProgram(program);
  expect(summary.result).toBe('incomplete');
  expect(summary.warnings).toEqual([
    expect.stringContaining('POST /graphql never succeeded: Sign in first'),
    expect.stringContaining('POST /limited never succeeded: 429. Raise the rate limit'),
    expect.stringContaining('POST /soft, did not fare as recorded'),
  ]);
  expect(formatJunitXml([{ name: 'app', summary, isStrict: true, elapsedMs: 0 }])).toContain(
    'failures="3"',
  );

  const { message } = await exploreProgram(program, { strict: true, only: 'POST /soft' });
  expect(message).toMatch(/^Incomplete: .* 1 part was not tested/);
});

it.each([
  ['race:POST-/pay-cards:cards.cents', []],
  ['race:POST-/refund-cards', ['unreached:replay']],
])('passes the replay of %s only if it could be tried', async (replay, expected) => {
  const { failures } = await exploreProgram(doubleSpend, { isFixed: true, replay, faults: [] });
  expect(failures.map(({ id }) => id)).toEqual(expected);
});

it('compares a large table from its first change on, and keeps one that refers to it', async () => {
  const filled = (name) =>
    `CREATE TABLE ${name} AS SELECT id, 0 AS n, repeat('x', 1900) FROM generate_series(1, 150) id`;
  const program = {
    schema: `${filled('stock')}; ${filled('catalog')};
      ALTER TABLE stock ADD PRIMARY KEY (id); ALTER TABLE catalog ADD FOREIGN KEY (id) REFERENCES stock`,
    requests: [['POST /add']],
    routes: `route('POST /add', async () => {
      const [{ n }] = await query('SELECT stock.n FROM stock JOIN catalog USING (id) WHERE id = 150');
      await query('UPDATE stock SET n = $1 WHERE id = 150', n + 1);
    });`,
  };
  const { failures } = await exploreProgram(program, { faults: [] });
  expect(failures).toMatchObject([{ differsIn: ['stock.n'] }]);
});

it('does not take the work of a program that serves every path for a request log', async () => {
  const program = {
    schema: 'CREATE TABLE heads (id serial); CREATE TABLE lines (id serial)',
    requests: [['POST /orders']],
    routes: `middleware.push(async () => {
      for (const table of ['heads', 'lines']) await query('INSERT INTO ' + table + ' DEFAULT VALUES');
      return 200;
    });`,
  };
  const { failures } = await exploreProgram(program, { faults: ['crash'] });
  expect(failures).toMatchObject([{ check: 'crash' }]);
});
