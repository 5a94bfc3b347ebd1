import { expect, it } from 'vitest';
import * as z from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { sql } from '../../../storage/database/index.ts';
import type { TestPlace } from '../../../storage/database/testing/index.ts';
import { defineSaga, defineTwoPhaseCommit } from '../index.ts';
import { transactionEndpointPaths } from '../wire.ts';
import { openTransactionFixture } from './stage.ts';

export const pollExpectation = (read) => expect.poll(read, { interval: 20 });
export const textTableMigration = (name) => [`CREATE TABLE ${name} (id {id}, text TEXT NOT NULL)`];
export const sagaStepThatInsertsText =
  (name, text) =>
  async ({ tx }) =>
    void (await tx.insertInto(name).values({ text }).execute());
export const readTextRows = async ({ database }, name) =>
  (await database.selectFrom(name).select('text').orderBy('id').execute()).map(({ text }) => text);
export const throwStepRefusal = () => {
  throw new HoldfastError('already_exists', 'No.');
};
const id = 'a'.repeat(32);
export const participantStepRequest = (phase, more) => ({
  ...{ coordinator: 'shop', log: id, id, step: 'x', action: 'x', phase, input: 7, mayRefuse: true },
  ...more,
});

/** Tests sagas on one kind of database (SQLite or PostgreSQL). */
export function defineSagaAcceptanceTests(newPlace: () => Promise<TestPlace>): void {
  it('runs steps of each kind, and compensates them in reverse order after a refusal', async () => {
    const start = await openTransactionFixture(newPlace, ['shop', 'bank']);
    const x = {
      run: async (given) => (await sagaStepThatInsertsText('t', 'pay')(given)) ?? 'receipt',
      compensate: sagaStepThatInsertsText('t', 'refund'),
    };
    await start('bank', { migrations: textTableMigration('t'), actions: { x } });
    const saga = defineSaga('order', z.boolean())
      .local('hold', {
        run: sagaStepThatInsertsText('t', 'hold'),
        compensate: sagaStepThatInsertsText('t', 'free'),
      })
      .remote('x', { service: 'bank' })
      .step('never', { when: () => false, run: throwStepRefusal, compensate: throwStepRefusal })
      .local('ship', {
        run: async (given) =>
          (await sagaStepThatInsertsText('t', 'ship')(given)) ??
          (given.input ? given.results.x : throwStepRefusal()),
      });
    const shop = await start('shop', { transactions: { saga } });
    expect(await shop.saga.run(true)).toEqual({ x: 'receipt', ship: 'receipt' });
    await expect(shop.saga.run(false)).rejects.toMatchObject({ code: 'already_exists', step: 'ship' });
    expect(await readTextRows(shop, 't')).toEqual(['hold', 'pay', 'ship', 'hold', 'pay', 'refund', 'free']);
    await expect(shop.saga.run('yes')).rejects.toMatchObject({ code: 'invalid_argument' });
  });

  it('compensates a step whose outcome is unknown, and retries a refusal after the pivot', async () => {
    const start = await openTransactionFixture(newPlace, ['shop']);
    const seen = [];
    const hang = { run: () => new Promise(() => {}), compensate: ({ cause }) => seen.push(cause.code) };
    const unknown = defineSaga('unknown').step('pay', { ...hang, timeoutMs: 10, attemptsMax: 2 });
    const pivot = defineSaga('pivot')
      .step('a', { run: () => 1, pivot: true })
      .step('b', { run: () => (seen.push('b') < 4 ? throwStepRefusal() : 2), attemptsMax: 1 });
    const shop = await start('shop', { transactions: { unknown, pivot } });
    await expect(shop.unknown.run()).rejects.toMatchObject({ code: 'unavailable', step: 'pay' });
    const started = await shop.pivot.start();
    expect(await shop.pivot.cancel(started)).toBe(false);
    expect(await shop.pivot.wait(started)).toEqual({ a: 1, b: 2 });
    expect(seen).toEqual(['unavailable', 'b', 'b', 'b']);
  });

  it('across two instances, deduplicates sagas by key and lets one of 200 book a single slot', async () => {
    const start = await openTransactionFixture(newPlace, ['shop']);
    const run = async (given) =>
      (await given.tx.selectFrom('t').select('id').executeTakeFirst())
        ? throwStepRefusal()
        : sagaStepThatInsertsText('t', 'taken')(given);
    const parts = {
      migrations: textTableMigration('t'),
      transactions: { book: defineSaga('book').local('hold', { run }) },
    };
    const shops = [await start('shop', parts), await start('shop', { ...parts, isFurther: true })];
    const all = await Promise.allSettled(Array.from({ length: 200 }, (_, n) => shops[n % 2].book.run(n)));
    expect(all.filter(({ reason }) => reason?.code === 'already_exists')).toHaveLength(199);
    expect(await readTextRows(shops[0], 't')).toEqual(['taken']);
    const ids = await Promise.all([0, 0, 1, 1].map((n) => shops[n].book.start({ a: 1 }, { key: 'k\0' })));
    expect(new Set(ids).size).toBe(1);
    await expect(shops[0].book.start({ a: 2 }, { key: 'k\0' })).rejects.toThrow(/different input/);
  });

  it('waitFor accepts an early signal, times out or is cancelled, and a start joins `tx`', async () => {
    const start = await openTransactionFixture(newPlace, ['shop']);
    const saga = defineSaga('ask')
      .local('hold', {
        run: sagaStepThatInsertsText('t', 'hold'),
        compensate: sagaStepThatInsertsText('t', 'free'),
      })
      .waitFor('reply', { timeoutMs: ({ input }) => input, payload: z.string() });
    const shop = await start('shop', { migrations: textTableMigration('t'), transactions: { saga } });
    const early = await shop.database.transaction().execute(async (tx) => {
      const started = await shop.saga.start(1e9, { tx });
      return (await shop.saga.signal(started, 'reply', 'yes', { tx })) && started;
    });
    expect(await shop.saga.wait(early)).toEqual({ reply: 'yes' });
    expect(await shop.saga.signal(early, 'reply', 'no')).toBe(false);
    await expect(shop.saga.signal(early, 'reply', 1)).rejects.toMatchObject({ code: 'invalid_argument' });
    expect(await shop.saga.run(20)).toEqual({});
    const failing = shop.database
      .transaction()
      .execute(async (tx) => throwStepRefusal(await shop.saga.start(0, { tx })));
    await expect(failing).rejects.toThrow('No.');
    const waiting = await shop.saga.start(1e9);
    await shop.saga.wait(waiting, { until: 'hold' });
    await expect(shop.saga.wait(waiting, { timeoutMs: 20 })).rejects.toMatchObject({ httpStatus: 504 });
    expect(await shop.saga.cancel(waiting)).toBe(true);
    await expect(shop.saga.wait(waiting)).rejects.toThrow(/cancelled/);
    expect(await readTextRows(shop, 't')).toEqual(['hold', 'hold', 'hold', 'free']);
    expect(await (await shop.send(transactionEndpointPaths.transactions)).json()).toHaveLength(3);
  });

  it('keeps a sleeping saga and its steps across a deployment for 30 days, then removes it', async () => {
    const start = await openTransactionFixture(newPlace, ['shop']);
    const dayMs = 86_400_000;
    const first = defineSaga('later').sleep('month', 30 * dayMs);
    const end = { run: sagaStepThatInsertsText('t', 'end') };
    const old = await start('shop', {
      migrations: textTableMigration('t'),
      transactions: { saga: first.local('end', end) },
    });
    const started = await old.saga.start();
    await pollExpectation(() => old.saga.status(started)).toMatchObject({ state: 'waiting' });
    await old.stop();
    const saga = first.local('added', { run: sagaStepThatInsertsText('t', 'added') }).local('end', end);
    const parts = { migrations: textTableMigration('t'), transactions: { saga }, isFurther: true };
    const early = await start('shop', { ...parts, aheadMs: 29 * dayMs });
    await expect(early.saga.wait(started, { timeoutMs: 100 })).rejects.toMatchObject({ httpStatus: 504 });
    const due = await start('shop', { ...parts, aheadMs: 30 * dayMs });
    await due.saga.wait(started);
    expect(await readTextRows(due, 't')).toEqual(['end']);
    await start('shop', { ...parts, aheadMs: 38 * dayMs });
    await pollExpectation(() => due.saga.status(started).catch(({ code }) => code)).toBe('not_found');
  });
}

/** Tests participants and two-phase commit on one kind of database (SQLite or PostgreSQL). */
export function defineParticipantTests(newPlace: () => Promise<TestPlace>): void {
  it('deduplicates, refuses an action after its compensation, and requires the cluster key', async () => {
    const start = await openTransactionFixture(newPlace, ['bank']);
    const x = {
      run: sagaStepThatInsertsText('t', 'run'),
      compensate: sagaStepThatInsertsText('t', 'undo'),
    };
    const bank = await start('bank', { migrations: textTableMigration('t'), actions: { x } });
    const send = async (phase, more) =>
      (
        await (
          await bank.send(transactionEndpointPaths.participant, participantStepRequest(phase, more))
        ).json()
      ).type;
    for (const phase of ['run', 'compensate']) {
      expect(await Promise.all([1, 2, 3, 4].map(() => send(phase)))).toEqual(Array(4).fill('done'));
    }
    expect(await send('compensate', { step: 'y' })).toBe('done');
    expect(await send('run', { step: 'y' })).toBe('refused');
    expect(await send('commit', { step: 'z' })).toBe('failed');
    expect(await readTextRows(bank, 't')).toEqual(['run', 'undo']);
    expect(
      (await bank.send(transactionEndpointPaths.participant, participantStepRequest('run'), 'wrong'))
        .status,
    ).toBe(401);
    expect((await bank.send(transactionEndpointPaths.participant, { id: 1 })).status).toBe(400);
  });

  it('commits everywhere or nowhere, and guarded reads and writes wait for the outcome', async () => {
    const start = await openTransactionFixture(newPlace, ['shop', 'a', 'b']);
    const keys = () => ['k'];
    const gate = Promise.withResolvers();
    const commit = { keys, commit: sagaStepThatInsertsText('t', 'a'), after: () => gate.promise };
    const a = await start('a', { migrations: textTableMigration('t'), actions: { both: commit } });
    const prepare = ({ input }) => input || throwStepRefusal();
    const b = await start('b', {
      actions: { both: { keys, prepare, commit: sagaStepThatInsertsText('t', 'b') } },
    });
    const both = defineTwoPhaseCommit('both', { participants: ['a', 'b'] });
    const shop = await start('shop', { transactions: { both } });
    await expect(shop.both.run(false)).rejects.toMatchObject({ code: 'already_exists', step: 'b' });
    const running = shop.both.run(true);
    await pollExpectation(() => readTextRows(a, 't')).toHaveLength(2);
    const order = [];
    const waiting = [
      a.guard.wait(['k']),
      a.guard.read(() => readTextRows(a, 't'), keys),
      a.guard.write(['k'], (tx) => sagaStepThatInsertsText('t', 'write')({ tx })),
    ].map((each) => each.then(() => order.push('guarded')));
    await a.guard.write(['other'], (tx) => sql`SELECT 1`.execute(tx));
    order.push('released');
    gate.resolve();
    await Promise.all([running, ...waiting]);
    expect(order).toEqual(['released', 'guarded', 'guarded', 'guarded']);
    await b.stop();
    await expect(shop.both.run(true)).rejects.toMatchObject({ code: 'unavailable', step: 'b' });
    await a.guard.wait(['k']);
    expect((await readTextRows(a, 't')).sort()).toEqual(['a', 'b', 'write']);
  });

  it('presumes abort only if the coordinator log that began the transaction has no record', async () => {
    const start = await openTransactionFixture(newPlace, ['shop', 'a']);
    const a = await start('a', { actions: { x: { keys: (key) => [key], commit() {} } } });
    const shop = await start('shop', {
      transactions: { x: defineTwoPhaseCommit('x', { participants: ['a'] }) },
    });
    const { id: log } = await shop.database
      .selectFrom('holdfast_shop_log_identity')
      .selectAll()
      .executeTakeFirst();
    await a.send(
      transactionEndpointPaths.participant,
      participantStepRequest('prepare', { step: 'foreign', input: 'foreign' }),
    );
    await a.send(
      transactionEndpointPaths.participant,
      participantStepRequest('prepare', { log, input: 'own' }),
    );
    await a.guard.wait(['own']);
    expect(await a.database.selectFrom('holdfast_a_locks').select('key').execute()).toEqual([
      { key: 'foreign' },
    ]);
  });
}
