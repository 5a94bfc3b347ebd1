import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../../application/api/index.ts';
import { simulate } from '../../../operations/scenario/index.ts';
import {
  boardsFixture,
  bookingsFixture,
  creditsFixture,
  giftsFixture,
  greetingsFixture,
  parcelsFixture,
  pricesFixture,
  seatsFixture,
  TicketsApi,
  ticketsFixture,
} from '../testing/fixtures/applications.ts';
import {
  foldersFixture,
  linksFixture,
  plansFixture,
  rewardsFixture,
  tokenProvider,
} from '../testing/fixtures/deep-states.ts';
import {
  holdsFixture,
  invitationsFixture,
  metersFixture,
  notesFixture,
  payoutsFixture,
  providerStandIns,
  statusesFixture,
} from '../testing/fixtures/effects.ts';

const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
afterAll(() => rmSync(reportFolder, { recursive: true }));

/** Resolves to the simulation's summary or to its failure. Both have the `exploration` property. */
const explore = (service, options = {}) =>
  simulate({ services: [service], seeds: 0, reportFolder, ...options }).catch((error) =>
    error.exploration ? error : Promise.reject(error),
  );
const idsOf = ({ exploration }) => exploration.findings.map(({ shortId }) => shortId).sort();

const closeOne = async ({ client }) => client(TicketsApi).close(await client(TicketsApi).open());

it.each([
  ['a delayed job that races with a call', bookingsFixture, 'race:the-next-timer-bookings'],
  ['two winners of one row', seatsFixture, 'race:seats.claim-seat'],
  ['a cache in each instance', pricesFixture, 'instances:prices.get'],
  ['a webhook that takes an event twice', creditsFixture, 'repeat:credits.paid'],
])('finds %s', async (_, application, id) => {
  expect(idsOf(await explore(application(false), { replay: id, faults: ['crash'] }))).toEqual([id]);
});

it.each([
  ['a race for the quota of one plan', plansFixture, 'race:plans.addProject-projects', []],
  ['a race of two calls that mirror each other', foldersFixture, 'race:folders.move-folders', []],
  ['a race behind an id that a provider has issued', rewardsFixture, 'race:rewards.webhook-rewards', []],
  ['a secret that is revealed twice', notesFixture, 'race:notes.reveal-notes', []],
  ['a cursor that skips a row that commits late', metersFixture, 'batch:meters.record', []],
  ['a delayed job that a crash loses', holdsFixture, 'crash:holds.hold', ['crash']],
  ['an old event that overwrites a newer one', statusesFixture, 'event-order:statuses.webhook', ['delay']],
  ['a failed payment that is taken for a success', payoutsFixture, 'outside:payouts.request', ['external']],
  [
    'a mail that is sent in a transaction',
    invitationsFixture,
    'duplicate-effect:invitations.invite',
    ['commit'],
  ],
])('finds %s', async (_, application, replay, faults) => {
  expect(idsOf(await explore(application(false), { externals: providerStandIns, replay, faults }))).toEqual(
    [replay],
  );
});

it('finds a job that cannot run twice, and shows its row', async () => {
  const replay = 'background:job-pack-of-parcels';
  const failure = await explore(parcelsFixture(false), { replay, faults: ['crash'] });
  expect(idsOf(failure)).toEqual([replay]);
  expect(failure.message).toMatch(/Differs: stuck in parcels.holdfast_jobs: {"name":"pack".*"payload":/);
});

it('lets a token expire, and finds the race of two refreshes', async () => {
  const replay = 'race:links.use-oauth.example.com';
  expect(idsOf(await explore(linksFixture(false), { ...tokenProvider(), replay, faults: [] }))).toEqual([
    replay,
  ]);
});

it('lets two users race for a token that was sent in a mail', async () => {
  const externals = { 'https://mail.example.com': () => new Response() };
  const replay = 'race:gifts.redeem-gifts';
  expect(idsOf(await explore(giftsFixture(false), { externals, replay, faults: [] }))).toEqual([replay]);
});

it.each([
  ['whose key lacks the user', 'key', 'cache-key:greetings.get'],
  ['that one of two writes does not invalidate', 'invalidation', 'stale:greetings.get'],
])('finds a cache %s', async (_, bug, replay) => {
  expect(idsOf(await explore(greetingsFixture(bug), { instances: 1, replay, faults: [] }))).toEqual([
    replay,
  ]);
});

it('only warns when two sign-outs with one token both finish', async () => {
  const credentials = { header: 'authorization', scheme: 'Bearer' };
  const api = defineApi('accounts', { signOut: { auth: 'required' } }, { credentials });
  const service = implement(api, {
    database: {
      migrations: ['CREATE TABLE users (id BIGINT, session BIGINT)', 'INSERT INTO users VALUES (1, 0)'],
    },
    authenticate: (_, { database }) =>
      database.selectFrom('users').select('id').where('session', '=', 0).executeTakeFirst(),
    handlers: {
      async signOut(_, { database }) {
        await database
          .updateTable('users')
          .set((row) => ({ session: row('session', '+', 1) }))
          .execute();
      },
    },
  });

  const { exploration } = await explore(service, { faults: [] });
  expect(exploration.pairs).toBe(1);
  expect(exploration.findings).toMatchObject([{ severity: 'warning' }]);
});

it('only warns of the row that a correct webhook adds for each delivery', async () => {
  const { exploration } = await explore(creditsFixture(true), { faults: [] });
  expect(exploration.findings).toMatchObject([{ differsIn: ['deliveries'], severity: 'warning' }]);
});

it('passes a cache that expires', async () => {
  expect((await explore(pricesFixture(true))).exploration).toMatchObject({ findings: [], unreached: [] });
});

it("warns when one user changes another's row", async () => {
  const service = boardsFixture(false);
  const workload = async ({ client }) => {
    const { register, create, rename } = client(service.api);
    await register({ email: 'ada@example.com' });
    const { id } = await create({ title: 'Plans' }, { user: { id: 1 } });
    await rename({ id, title: 'Mine' }, { user: { id: 2 } });
  };
  const { warnings } = await explore(service, { workload, replay: 'ownership:boards.rename', faults: [] });
  expect(warnings[0]).toContain("`boards.rename` let one user change another's row of `boards.boards`");
});

it('explains a crash with its line, its rows and the fewest calls, and replays it', async () => {
  const failure = await explore(ticketsFixture(false));
  const [finding] = failure.exploration.findings;
  expect(finding.title).toMatch(
    /^`tickets.close` crashed after a commit to `tickets` \(src\/.*\/applications.ts:\d+\)/,
  );
  expect(finding.history).toEqual([expect.stringMatching(/^tickets.open\(\) → ok/)]);
  expect(failure.message).toMatch(/`audit` lacks a row that it has after running it once/);
  expect(readFileSync(failure.page, 'utf8')).toMatch(
    /commits to tickets.*during #1 POST \/tickets\/\w{4}…\/close/,
  );

  const replayed = await explore(ticketsFixture(false), { replay: finding.id });
  expect(replayed.exploration.findings).toEqual([finding]);
});

it.each([
  ['typed calls', closeOne, 'crash:tickets.close'],
  [
    'fetch',
    async ({ address }) => {
      const { id } = await (await fetch(`${address('tickets')}/tickets`, { method: 'POST' })).json();
      await fetch(`${address('tickets')}/tickets/${id}/close`, { method: 'POST' });
    },
    'crash:POST-/tickets/-/close',
  ],
  [
    'rows of its own and a request',
    async ({ database, request }) => {
      const id = crypto.randomUUID();
      await database('tickets').insertInto('tickets').values({ id, state: 'open' }).execute();
      await request('tickets', { method: 'POST', path: `/tickets/${id}/close` });
    },
    'crash:POST-tickets/tickets/-/close',
  ],
])('breaks a happy path that uses %s', async (_, workload, id) => {
  expect(idsOf(await explore(ticketsFixture(false), { workload }))).toEqual([id]);
});

it.each([
  [{ ignore: ['audit'] }, []],
  [{ faults: ['pause'] }, []],
  [{ accept: { 'crash:tickets.close': 'The audit is best effort.' } }, ['accepted']],
])('passes with %j', async (options, severities) => {
  const { seeds, exploration } = await explore(ticketsFixture(false), {
    workload: closeOne,
    seeds: 2,
    ...options,
  });
  expect(seeds).toBe(2);
  expect(exploration.findings.map(({ severity }) => severity)).toEqual(severities);
});

it('crashes a scenario with an invariant at each point, but only when asked', async () => {
  const scenario = {
    workload: (simulated) => closeOne(simulated).catch(() => {}),
    async invariant({ database }) {
      const rows = (table) => database('tickets').selectFrom(table).selectAll();
      const closed = await rows('tickets').where('state', '=', 'closed').execute();
      return closed.length === (await rows('audit').execute()).length;
    },
    settleMs: 0,
  };
  const { message } = await explore(ticketsFixture(false), { ...scenario, explore: true });
  expect(message).toMatch(
    /1\. tickets-\d crashes after a commit to tickets .*: The invariant returned false/,
  );
  expect(await explore(ticketsFixture(true), { ...scenario, seeds: 1 })).not.toHaveProperty('exploration');
});

it('says what an operation that never succeeds needs, and takes it from the setup', async () => {
  const api = defineApi('vault', {
    ping: {
      input: z
        .string()
        .refine((text) => text === 'hello')
        .meta({ examples: ['hello'] }),
    },
    open: { input: z.object({ pin: z.string() }), errors: { wrong: z.null() } },
  });
  const open = ({ pin }, { fail }) => (pin === 'sesame' ? undefined : Promise.reject(fail('wrong', null)));
  const vault = implement(api, { handlers: { ping() {}, open } });

  expect((await explore(vault)).warnings).toEqual([
    expect.stringMatching(/^vault.open never succeeded: wrong\. .*setup/),
  ]);
  expect((await explore(vault, { setup: () => ({ pin: 'sesame' }) })).warnings).toEqual([]);
});

it('goes on after a finding, with awkward text and boundaries', async () => {
  const api = defineApi('odd', {
    encode: { input: z.object({ text: z.string() }) },
    pick: { input: z.object({ month: z.int().min(1).max(12) }) },
    forget: {},
  });
  const handlers = {
    encode: ({ text }) => void btoa(text),
    pick: ({ month }) => void Array(12).fill('')[month].length,
    forget: () => void setTimeout(() => JSON.parse('{'), 1),
  };
  expect(idsOf(await explore(implement(api, { handlers })))).toEqual([
    'error:odd.encode',
    'error:odd.pick',
    'exception:odd.forget',
  ]);
});

it('does not pass when the budget ends before anything was tested', async () => {
  expect((await explore(ticketsFixture(true), { budgetMs: 0.001 })).message).toContain('tested nothing');
});

it.each([
  [{ ignore: ['audits'] }, 'ignore names audits, which is no table'],
  [{ accept: { 'crash:tickets.close': '' } }, 'accept must map the ids of findings to reasons'],
  [{ setup: {} }, 'setup must be a function.'],
  [{ budgetMs: -1 }, 'budgetMs must be a positive number'],
])('refuses %j', (options, message) =>
  expect(explore(ticketsFixture(true), options)).rejects.toThrow(message),
);
