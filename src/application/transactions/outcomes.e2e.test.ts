import { describe, expect, it } from 'vitest';
import { HoldfastError } from '../../foundation/std/index.ts';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineSaga, defineTwoPhaseCommit } from './index.ts';
import { note, notes, poll, refuse, request, table } from './testing/acceptance.ts';
import { openStage } from './testing/stage.ts';
import { paths } from './wire.ts';

const fail = () => {
  throw new Error('down');
};
const inTurn =
  (...attempts) =>
  (given) =>
    (attempts.length > 1 ? attempts.shift() : attempts[0])(given);
const hang = () => new Promise(() => {});
const held = defineSaga('held').local('hold', { run: note('t', 'hold'), compensate: note('t', 'free') });

async function shopWith(transactions, actions) {
  const start = await openStage(newSqlite, ['shop']);
  const shop = await start('shop', { migrations: table('t'), transactions, actions });
  const operate = (id, action, body) => shop.send(`${paths.transactions}/${id}/${action}`, body);
  return { ...shop, start, operate };
}

describe('a step at the end without a compensation', () => {
  it('cannot be cancelled once it has begun', async () => {
    const [begun, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    const saga = held
      .step('ship', { run: () => begun.resolve() ?? gate.promise })
      .step('mail', { run() {} });
    const shop = await shopWith({ saga });
    const id = await shop.saga.start();
    await begun.promise;
    expect(await shop.saga.cancel(id)).toBe(false);
    gate.resolve();
    await shop.saga.wait(id);
    expect(await notes(shop, 't')).toEqual(['hold']);
  });

  it('is not given up after an attempt has timed out', async () => {
    const run = inTurn(hang, refuse, () => 'shipped');
    const shop = await shopWith({ saga: held.step('ship', { run, timeoutMs: 10, attemptsMax: 1 }) });
    expect(await shop.saga.run()).toEqual({ ship: 'shipped' });
  });

  it('completes the saga if it is remote and only its `after` has failed', async () => {
    const saga = held.remote('x', { service: 'shop', attemptsMax: 1 });
    const shop = await shopWith({ saga }, { x: { run: () => 'sent', after: inTurn(fail, () => {}) } });
    expect(await shop.saga.run()).toEqual({ x: 'sent' });
  });

  it('completes the saga if it is remote and took effect before it was given up', async () => {
    const gate = Promise.withResolvers();
    const saga = held.remote('x', { service: 'shop', timeoutMs: 300, attemptsMax: 1 });
    const shop = await shopWith({ saga }, { x: { run: note('t', 'x'), after: () => gate.promise } });
    const id = await shop.saga.start();
    await poll(() => shop.saga.status(id)).toMatchObject({ state: 'compensating' });
    await expect(shop.saga.wait(id, { timeoutMs: 1 })).rejects.toMatchObject({ httpStatus: 504 });
    gate.resolve();
    await shop.saga.wait(id);
    expect(await notes(shop, 't')).toEqual(['hold', 'x']);
  });
});

describe('a pivot that refuses', () => {
  const unsent = () => Promise.reject(new HoldfastError('unavailable', 'No.', { mayHaveExecuted: false }));

  it.each([
    ['at its first attempt', { run: refuse }],
    ['after an attempt that was not sent', { run: inTurn(unsent, refuse) }],
    ['conclusively', { run: inTurn(fail, refuse), isRefusalConclusive: true }],
  ])('aborts the saga if it does so %s', async (_, step) => {
    const shop = await shopWith({ saga: held.step('pay', { ...step, pivot: true }) });
    await expect(shop.saga.run()).rejects.toMatchObject({ code: 'already_exists', step: 'pay' });
    expect(await notes(shop, 't')).toEqual(['hold', 'free']);
  });

  it.each([
    ['abort', 'aborted', ['hold', 'free']],
    ['skip', 'committed', ['hold']],
  ])('after an unknown outcome is retried until an operator chooses %s', async (action, state, left) => {
    const shop = await shopWith({ saga: held.step('pay', { run: inTurn(fail, refuse), pivot: true }) });
    const id = await shop.saga.start();
    await poll(async () => (await shop.saga.status(id)).steps[1].error).toMatch(/may have taken effect/);
    expect(await notes(shop, 't')).toEqual(['hold']);
    const body = { step: 'pay', reason: 'Asked the bank.' };
    await poll(async () => (await shop.operate(id, action, body)).status).toBe(200);
    await poll(() => shop.saga.status(id)).toMatchObject({ state, resolutions: [{ action, ...body }] });
    expect(await notes(shop, 't')).toEqual(left);
  });
});

it('compensates a step that ran before a deployment gave it a false condition', async () => {
  const seen = [];
  const step = { run: ({ stepKey }) => seen.push(stepKey), compensate: (given) => seen.push(given) };
  const release = (more) => ({
    saga: defineSaga('s')
      .step('pay', { ...step, ...more })
      .waitFor('reply'),
  });
  const old = await shopWith(release({}));
  const id = await old.saga.start();
  await old.saga.wait(id, { until: 'pay' });
  await old.stop();
  const shop = await old.start('shop', {
    migrations: table('t'),
    transactions: release({ when: () => false }),
  });
  await shop.saga.cancel(id);
  await expect(shop.saga.wait(id)).rejects.toThrow('cancelled');
  const keys = { stepKey: `${id}:pay`, compensationKey: `${id}:pay:compensation` };
  expect(seen).toMatchObject([`${id}:pay`, { ...keys, result: 1 }]);
});

it('does not apply the outcome of a step to an earlier one when the log has gone back', async () => {
  const [seen, gate] = [[], Promise.withResolvers()];
  const log = () => shop.database.selectFrom('holdfast_shop_log').selectAll().executeTakeFirst();
  const saga = defineSaga('s')
    .step('a', { run: async () => seen.push(await log()) && 'a' })
    .step('b', { run: () => seen.push('b') && gate.promise });
  const shop = await shopWith({ saga });
  const id = await shop.saga.start();
  await poll(() => seen).toHaveLength(2);
  await shop.database.updateTable('holdfast_shop_log').set(seen[0]).execute();
  gate.resolve('b');
  expect(await shop.saga.wait(id)).toEqual({ a: 'a', b: 'b' });
});

it('warns of a saga that is given up, and tells a repeat of its key not to try again', async () => {
  const thrown = { code: 402, message: 'card expired' };
  const shop = await shopWith({
    saga: held.step('pay', { run: () => Promise.reject(thrown), attemptsMax: 2 }),
  });
  await expect(shop.saga.run(1, { key: 'k' })).rejects.toMatchObject({ httpStatus: 503 });
  const again = await shop.saga.run(1, { key: 'k' }).catch((error) => error);
  expect(again).toMatchObject({ httpStatus: 409, retryAfterMs: undefined });
  expect((await shop.saga.status(again.transactionId)).steps[1].error).toContain('card expired');
  expect(shop.warnings).toMatchObject([
    { status: 'step will be retried', error: thrown },
    { status: 'saga given up', step: 'pay', error: thrown },
  ]);
});

it('ends as abandoned, with the other steps compensated, when an operator skips a compensation', async () => {
  const shop = await shopWith({
    saga: held.step('pay', { run() {}, compensate: refuse }).step('x', { run: refuse }),
  });
  const id = await shop.saga.start();
  await poll(() => shop.saga.status(id)).toMatchObject({ state: 'compensating', skippable: 'pay' });
  const status = async (action, body) => (await shop.operate(id, action, body)).status;
  expect(await status('skip', { step: 'pay', reason: ' ' })).toBe(400);
  expect(await status('skip', { step: 'hold', reason: 'No.' })).toBe(409);
  expect(await status('abort', { step: 'pay', reason: 'No.' })).toBe(409);
  expect(await status('skip', { step: 'pay', reason: 'The account is closed.' })).toBe(200);
  await expect(shop.saga.wait(id)).rejects.toMatchObject({ code: 'unknown', mayHaveExecuted: true });
  expect(await shop.saga.status(id)).toMatchObject({
    state: 'abandoned',
    resolutions: [{ action: 'skip', step: 'pay', reason: 'The account is closed.' }],
  });
  expect(await notes(shop, 't')).toEqual(['hold', 'free']);
});

describe('locks', () => {
  const x = { keys: () => ['k'], commit: note('t', 'commit'), abort: fail };
  const both = defineTwoPhaseCommit('x', { participants: ['shop'] });
  const release = async (shop, id, body) =>
    (await shop.send(`${paths.locks}/${id}/release`, { reason: 'Log lost.', ...body })).status;

  it.each([
    [{ outcome: 'commit' }, ['commit']],
    [{ outcome: 'abort', skipHandler: true }, []],
  ])('of a lost log are released by an operator with %j', async (body, left) => {
    const shop = await shopWith({ both }, { x });
    const { id } = request('prepare');
    await shop.send(paths.participant, request('prepare'));
    expect(await (await shop.send(paths.locks)).json()).toMatchObject([{ id, keyCount: 1 }]);
    expect(await release(shop, id, { outcome: 'abort' })).toBe(409);
    expect([await release(shop, id, body), await release(shop, id, body)]).toEqual([200, 404]);
    await shop.guard.wait(['k']);
    expect(await notes(shop, 't')).toEqual(left);
    const { data } = await shop.database.selectFrom('holdfast_shop_steps').selectAll().executeTakeFirst();
    expect(JSON.parse(data).resolution).toMatchObject({ reason: 'Log lost.' });
    expect(shop.warnings[0]).toMatchObject({ status: 'action failed', error: expect.any(Error) });
  });

  it('are not released against the decision of their coordinator', async () => {
    const shop = await shopWith({ both }, { x: { ...x, commit: fail } });
    const id = await shop.both.start();
    await shop.both.wait(id);
    expect(await release(shop, id, { outcome: 'abort', skipHandler: true })).toBe(409);
    expect(await release(shop, id, { outcome: 'commit', skipHandler: true })).toBe(200);
    await poll(() => shop.both.status(id)).toMatchObject({ steps: [{ state: 'committed' }] });
  });

  it('end although old records cannot be removed', async () => {
    const shop = await shopWith({ both }, { x: { ...x, abort() {} } });
    const { id: log } = await shop.database
      .selectFrom('holdfast_shop_log_identity')
      .selectAll()
      .executeTakeFirst();
    const old = Array.from({ length: 200 }, (_, n) => ({
      id: `${n}`,
      step: 'x',
      state: 'done',
      due: 0,
      data: '{',
    }));
    await shop.database.insertInto('holdfast_shop_steps').values(old).execute();
    await shop.send(paths.participant, request('prepare', { log }));
    await poll(async () => (await shop.send(paths.locks)).json()).toEqual([]);
  });
});
