// Each scenario passes, and fails once the fix that it depends on is reverted.
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { sql } from 'holdfast/database';
import { defineService } from 'holdfast/service';
import { simulate } from 'holdfast/simulate';
import { HoldfastError } from 'holdfast/std';
import * as library from 'holdfast/transactions';
import { expect, it } from 'vitest';
import { postgresUrl } from '../../../src/storage/database/testing/postgres/index.ts';
import { loadMutant } from '../../load-mutant.ts';

const provider = 'https://pay.example.com';
const post = (path) => fetch(provider + path, { method: 'POST' });
const count = async ({ database }) =>
  (await database('shop').selectFrom('rows').selectAll().execute()).length;
const insert = ({ tx }) =>
  tx
    .insertInto('rows')
    .values({ n: 1 })
    .execute()
    .then(() => {});

/** Starts the saga, and cancels it if `cancels`. */
function sagaScenario({ defineSaga, openCoordinator }, define, cancels = false) {
  const http = async (app, context) => {
    const { saga } = await openCoordinator(app, context, { saga: define(defineSaga('saga')) });
    app.put('/start', async () => [await saga.start({}, { key: 'k' })]);
    app.put('/cancel/:id', ({ params }) => saga.cancel(params.id));
  };
  return {
    services: [
      defineService({ name: 'shop', database: { migrations: ['CREATE TABLE rows (n INTEGER)'] }, http }),
    ],
    async workload({ request, sleep, random }) {
      const send = (path) => request('shop', { method: 'PUT', path }).then((response) => response.json());
      const [id] = await send('/start');
      await sleep(random.below(400));
      if (cancels) await send(`/cancel/${id}`);
    },
  };
}

const fixes = [
  {
    bug: 'a cancellation keeps the last local step',
    file: 'coordinator/run.ts',
    from: 'if (isSagaCancellationPending(draft)) throw new Cancelled();',
    to: '',
    // The last step would otherwise end the saga as committed.
    besides: [
      { file: 'coordinator/plan.ts', from: 'if (isFinal) step.isFinal = true;', to: 'if (false);' },
    ],
    failure: 'An order is kept and refunded.',
    scenario: (library) => ({
      ...sagaScenario(
        library,
        (saga) =>
          saga
            .step('pay', {
              run: async () => void (await post('/charge')),
              compensate: () => post('/refund'),
            })
            .local('finish', { run: (context) => insert(context).then(() => setTimeout(300)) }),
        true,
      ),
      externals: { [provider]: () => new Response() },
      faults: [],
      async invariant(simulated) {
        const isRefunded = simulated.received(provider).some(({ path }) => path === '/refund');
        assert.ok(!isRefunded || (await count(simulated)) === 0, 'An order is kept and refunded.');
      },
    }),
  },
  {
    bug: 'a pivot whose outcome is unknown is aborted by a later refusal',
    file: 'core/saga.ts',
    from:
      'canStepRefusalAbortSaga(record) && mayHaveIrreversibleEffect(step) && ' +
      'outcome.isConclusive !== true',
    to: 'false',
    failure: 'A charge stands, and its hold is released.',
    scenario: (library) => ({
      ...sagaScenario(library, (saga) =>
        saga
          .local('hold', { run: insert, compensate: ({ tx }) => tx.deleteFrom('rows').execute() })
          .step('pay', {
            pivot: true,
            async run() {
              const { ok } = await fetch(provider, { method: 'POST', signal: AbortSignal.timeout(100) });
              if (!ok) throw new HoldfastError('failed_precondition', 'The charge was refused.');
            },
          }),
      ),
      externals: { [provider]: () => new Response() },
      faults: ['external'],
      async invariant(simulated) {
        const isCharged = simulated.received(provider).length > 0;
        assert.ok(
          !isCharged || (await count(simulated)) === 1,
          'A charge stands, and its hold is released.',
        );
      },
    }),
  },
  {
    bug: 'a slow local step loses its lease, and starts again forever',
    file: 'coordinator/run.ts',
    from: 'await log.holdDuring(tx, this.#record.id);',
    to: '',
    failure: 'The step never commits.',
    scenario: (library) => ({
      ...sagaScenario(library, (saga) =>
        saga.local('sum', {
          async run(context) {
            for (const _ of [1, 2, 3]) await sql`SELECT pg_sleep(2)`.execute(context.tx);
            await insert(context);
          },
        }),
      ),
      // An instance that lost the step's lease is busy running its transaction once more, so the next
      // takeover needs a third instance.
      instances: 3,
      faults: [],
      settleMs: 10_000,
      invariant: async (simulated) => assert.equal(await count(simulated), 1, 'The step never commits.'),
    }),
  },
];

it.each(fixes)('finds the bug that $bug', async ({ scenario, failure, ...change }) => {
  const broken = loadMutant(
    { folder: 'application/transactions', entry: 'index.ts' },
    { name: 'fix', ...change },
  );
  const found = await simulate({ ...scenario(broken), postgres: postgresUrl, seeds: 300 }).catch(
    (error) => error,
  );
  expect(found.cause?.message).toContain(failure);
  const fixed = scenario(library);
  await simulate({ ...fixed, postgres: postgresUrl, seed: found.seed });
});
