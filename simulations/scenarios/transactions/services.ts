import type { AnyTables, Transaction } from 'holdfast/database';
import { defineService, type ServiceDefinition } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import type * as Transactions from 'holdfast/transactions';

export type TransactionsLibrary = typeof Transactions;

export interface ScenarioTransactionInput {
  readonly n: number;
  /** The step or the participant that refuses. */
  readonly refuser?: string | undefined;
}

export const scenarioItemIds = [0, 1];
export const participantNames = ['a', 'b'];

/** The table has no unique constraint, which would hide a duplicated effect. */
const effects = 'CREATE TABLE effects (id {id}, transaction_id TEXT, what TEXT)';

interface Given {
  readonly tx: Transaction<AnyTables>;
  readonly input: ScenarioTransactionInput;
  readonly transactionId: string;
}

/** The action writes before it refuses, which tests that a refusal rolls back. */
const effect = (what: string) => async (given: Given) => {
  await given.tx.insertInto('effects').values({ transaction_id: given.transactionId, what }).execute();
  if (given.input.refuser === what) throw new HoldfastError('failed_precondition', `${what} refuses.`);
};

function participant({ openParticipant }: TransactionsLibrary, name: string): ServiceDefinition {
  const rows = scenarioItemIds.map((n) => `(${n})`).join(',');
  return defineService({
    name,
    database: {
      migrations: [[effects, 'CREATE TABLE items (n INTEGER)', `INSERT INTO items VALUES ${rows}`]],
    },
    async http(app, context) {
      const guard = await openParticipant(app, context, {
        remove: {
          keys: ({ n }: ScenarioTransactionInput) => [`item:${n}`],
          prepare: effect(`prepare ${name}`),
          abort: effect(`undo prepare ${name}`),
          async commit(given: Given) {
            await effect(`commit ${name}`)(given);
            await given.tx.deleteFrom('items').where('n', '=', given.input.n).execute();
          },
          // One participant releases its locks in the commit's transaction, and the other participant
          // releases them afterwards.
          ...(name === 'b' && { after() {} }),
        },
        [name]: { run: effect(name), compensate: effect(`undo ${name}`) },
        pivot: { run: effect('pivot') },
      });
      const keysOf = (list: readonly number[]): string[] => list.map((n) => `item:${n}`);
      const read = async (): Promise<number[]> =>
        (await context.database.selectFrom('items').select('n').execute()).map(({ n }) => n);
      app.get('/list', () => guard.read(read, keysOf));
      app.get('/each', () => guard.wait(keysOf(scenarioItemIds)).then(read));
    },
  });
}

function coordinator({
  defineSaga,
  defineTwoPhaseCommit,
  openCoordinator,
}: TransactionsLibrary): ServiceDefinition {
  const remove = defineTwoPhaseCommit<ScenarioTransactionInput>('remove', { participants: ['a', 'b'] });
  const saga = defineSaga<ScenarioTransactionInput>('saga')
    .local('first', { run: effect('first'), compensate: effect('undo first') })
    .remote('a', { service: 'a', attemptsMax: 1 })
    .sleep('timer', ({ input }) => 100 * input.n)
    .remote('b', { service: 'b', attemptsMax: 2 })
    .waitFor('signal', { timeoutMs: 300 })
    .remote('pivot', { service: 'a', pivot: true })
    .local('last', { run: effect('last') });
  return defineService({
    name: 'coordinator',
    database: { migrations: [effects] },
    async http(app, context) {
      const clients = await openCoordinator(app, context, { remove, saga });
      type ById = { Params: { id: string } };
      app.put<{ Params: { name: 'remove' | 'saga'; key: string }; Body: ScenarioTransactionInput }>(
        '/start/:name/:key',
        async ({ params: { name, key }, body }) => [await clients[name].start(body, { key })],
      );
      app.get('/cluster-key', () => [context.env.clusterKey]);
      app.get<ById>('/wait/:id', ({ params }) => clients.remove.wait(params.id));
      app.put<ById>('/cancel/:id', ({ params }) => clients.saga.cancel(params.id));
      app.put<ById>('/signal/:id', ({ params }) => clients.saga.signal(params.id, 'signal', 'go'));
    },
  });
}

export const transactionScenarioServices = (library: TransactionsLibrary): ServiceDefinition[] => [
  coordinator(library),
  participant(library, 'a'),
  participant(library, 'b'),
];
