/**
 * Nested sagas whose child sagas refuse, pass their pivot step (the point of no return) and are cancelled,
 * while their coordinators fail.
 */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import type { AnyTables, Transaction } from 'holdfast/database';
import { defineService, type ServiceDefinition } from 'holdfast/service';
import type { SimulateOptions } from 'holdfast/simulate';
import { HoldfastError } from 'holdfast/std';
import type { TransactionDefinition } from 'holdfast/transactions';
import type { TransactionsLibrary } from '../transactions/services.ts';

interface Order {
  readonly name: string;
  /**
   * The step that is refused until `refusesUntilMs`. After that time, a saga that has passed its pivot step
   * can commit.
   */
  readonly refused: string;
  readonly refusesUntilMs: number;
  readonly hasPivots: boolean;
  /** The position of this child saga in the tree of sagas, such as `1.2`. */
  readonly path: string;
}

interface Effect {
  readonly saga: string;
  readonly what: string;
  readonly change: number;
}

type LocalContext = { readonly tx: Transaction<AnyTables>; readonly input: Order };

const concurrency = 2;
const folders = ['0', '1', '2'];
const leaves = folders.flatMap((folder) => [`${folder}.0`, `${folder}.1`]);
const migrations = ['CREATE TABLE effects (id {id}, saga TEXT, what TEXT, change INTEGER)'];

function effect(step: string): Record<'run' | 'compensate', (context: LocalContext) => Promise<void>> {
  const record = async ({ tx, input }: LocalContext, change: number): Promise<void> => {
    const what = `${step} ${input.path}`;
    const isRefused = change > 0 && what === input.refused && Date.now() < input.refusesUntilMs;
    if (isRefused) throw new HoldfastError('aborted', 'Refused.');
    await tx.insertInto('effects').values({ saga: input.name, what, change }).execute();
  };
  return { run: (context) => record(context, 1), compensate: (context) => record(context, -1) };
}

function sagaOf({ defineSaga }: TransactionsLibrary): TransactionDefinition<Order> {
  const leaf = defineSaga<Order>('leaf')
    .step('work', { run: () => setTimeout(Math.random() * 40) })
    .local('hold', effect('hold'))
    .local('pay', { when: ({ input }) => input.hasPivots, run: effect('pay').run });

  const folder = defineSaga<Order>('folder')
    .local('enter', effect('enter'))
    .repeat('leaves', {
      saga: leaf,
      input: ({ input, round }) => ({ ...input, path: `${input.path}.${round}` }),
      until: ({ round }) => round === 2,
    })
    .local('leave', effect('leave'));

  return defineSaga<Order>('root')
    .each('folders', {
      saga: folder,
      items: ({ input }) => folders.map((path) => ({ ...input, path })),
      concurrency,
    })
    .local('close', effect('close'));
}

function serviceOf(library: TransactionsLibrary): ServiceDefinition {
  return defineService({
    name: 'shop',
    database: { migrations },
    async http(app, context) {
      const { root } = await library.openCoordinator(app, context, { root: sagaOf(library) });
      app.put<{ Body: Order }>('/start', async ({ body }) => [await root.start(body, { key: body.name })]);
      app.put<{ Body: [string] }>('/cancel', ({ body }) => root.cancel(body[0]));
    },
  });
}

function checkSaga(order: Order, state: string, effects: readonly Effect[]): void {
  const about = `${order.name} is ${state} with ${effects.map(({ what, change }) => `${what}: ${change}`)}`;
  const namesOf = (change: number): string[] =>
    effects.flatMap((each) => (each.change === change ? each.what : [])).sort();
  const done = namesOf(1);

  assert.match(state, /committed|aborted/, `Not finished: ${about}`);
  assert.equal(new Set(done).size, done.length, `Each effect once: ${about}`);
  assert.deepEqual(namesOf(-1), state === 'aborted' ? done : [], `All or nothing: ${about}`);
  if (state === 'aborted') return;

  const wholeCount = 1 + 2 * folders.length + leaves.length * (order.hasPivots ? 2 : 1);
  assert.equal(done.length, wholeCount, `All or nothing: ${about}`);

  let activeCount = 0;
  for (const { what } of effects) {
    if (what.startsWith('enter')) activeCount += 1;
    if (what.startsWith('leave')) activeCount -= 1;
    assert.ok(activeCount <= concurrency, `Concurrency: ${about}`);
  }
}

export function childSagasScenario(library: TransactionsLibrary): SimulateOptions<void> {
  const refusable = [
    'close root',
    'leave 0',
    'hold 0.0',
    'hold 1.0',
    'hold 2.1',
    'pay 0.0',
    'none',
    'none',
  ];

  return {
    services: [serviceOf(library)],
    settleMs: 30_000,

    async workload({ request, random, sleep }) {
      const send = async (path: string, json: unknown): Promise<unknown> =>
        (await request('shop', { method: 'PUT', path, json })).json();

      const place = async (name: string): Promise<void> => {
        const refused = refusable[random.below(refusable.length)];
        const order = {
          name,
          refused,
          refusesUntilMs: Date.now() + 2_000,
          hasPivots: random.chance(0.5),
          path: 'root',
        };
        const started = await send('/start', order);
        if (random.chance(0.6)) return;

        await sleep(random.below(200));
        await send('/cancel', started);
      };
      await Promise.allSettled(['first', 'second'].map(place));
    },

    async invariant({ database }) {
      const rowsOf = (table: string) =>
        database('shop').selectFrom(table).selectAll().orderBy('id').execute();
      const effects = Map.groupBy((await rowsOf('effects')) as Effect[], ({ saga }) => saga);

      for (const { state, data } of await rowsOf('holdfast_shop_log')) {
        const { input, isCancelled } = JSON.parse(data);
        checkSaga(input, state, effects.get(input.name) ?? []);
        assert.ok(!isCancelled || state === 'aborted', `${input.name} was cancelled, and is ${state}.`);
      }
    },
  };
}
