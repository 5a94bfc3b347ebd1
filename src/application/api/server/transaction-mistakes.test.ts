import { expect, it, onTestFinished } from 'vitest';
import { withTransactionHint } from '../../background/index.ts';
import { defineSaga } from '../../transactions/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const api = defineApi('notes', { add: {} });
const insert = (database) => database.insertInto('notes').values({ text: 'a' }).execute();

/** Returns the message of what the handler throws, as its middleware sees it. */
async function messageOf(add, sagas = undefined) {
  let message = '';
  const observe = (_context, next) =>
    next().catch((error) => {
      message = error.message;
      throw error;
    });
  const database = { migrations: ['CREATE TABLE notes (text TEXT)'] };
  const app = await startServices([
    implement(api, { database, sagas, middleware: [observe], handlers: { add } }),
  ]);
  onTestFinished(() => app.stop());

  await expect(app.client(api).add()).rejects.toThrow();
  await expect.poll(() => message).not.toBe('');
  return message;
}

it('names the mistake of using tx in an operation that has no transaction', async () => {
  expect(await messageOf((_, { tx }) => insert(tx))).toContain('handler gets no `tx`');
  expect(await messageOf((_, context) => insert(context.tx))).toContain('handler gets no `tx`');
  expect(await messageOf((_, context) => insert(context.db))).not.toContain('`tx`');
});

it('names the mistake of writing through database inside a transaction', async () => {
  const add = (_, { database }) => database.transaction().execute(() => insert(database));
  expect(await messageOf(add)).toContain('`database` was used inside a transaction');
});

it('names the mistake of using tx in an effect or a plain saga step', async () => {
  const effect = withTransactionHint((_, { tx }) => insert(tx));
  await expect(effect({}, {})).rejects.toThrow('An `effect` gets no `tx`');

  let thrown = new Error('none');
  const saga = defineSaga('note').step('write', {
    attemptsMax: 1,
    compensate() {},
    run({ tx }) {
      try {
        return insert(tx);
      } catch (error) {
        thrown = error;
        throw error;
      }
    },
  });
  await messageOf((_, { sagas }) => sagas.saga.run(), { saga });
  expect(thrown.message).toContain('A `.step` gets no `tx`');
});
