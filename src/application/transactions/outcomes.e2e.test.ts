import { describe, expect, it } from 'vitest';
import { errorCodes, HoldfastError } from '../../foundation/std/index.ts';
import { sql } from '../../storage/database/index.ts';
import { defineSaga, defineTwoPhaseCommit } from './index.ts';
import {
  pollExpectation,
  readTextRows,
  sagaStepThatInsertsText,
  textTableMigration,
  throwStepRefusal,
} from './testing/acceptance.ts';
import { fail, metricsOf, shopWith } from './testing/shop.ts';
import { transactionEndpointPaths } from './wire.ts';

const inTurn =
  (...attempts) =>
  (given) =>
    (attempts.length > 1 ? attempts.shift() : attempts[0])(given);
const unsent = () => Promise.reject(new HoldfastError('unavailable', 'No.', { mayHaveExecuted: false }));
const hang = () => new Promise(() => {});
const held = defineSaga('held').local('hold', {
  run: sagaStepThatInsertsText('t', 'hold'),
  compensate: sagaStepThatInsertsText('t', 'free'),
});

describe('a step at the end without a compensation', () => {
  it('a final step cannot be cancelled once it has begun', async () => {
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
    expect(await readTextRows(shop, 't')).toEqual(['hold']);
  });

  it('a final step is not given up after an attempt has timed out', async () => {
    const run = inTurn(hang, throwStepRefusal, () => 'shipped');
    const shop = await shopWith({ saga: held.step('ship', { run, timeoutMs: 10, attemptsMax: 1 }) });
    expect(await shop.saga.run()).toEqual({ ship: 'shipped' });
  });

  it('a final step is not given up after its connection was lost', async () => {
    const cause = Object.assign(new Error('other side closed'), { code: 'UND_ERR_SOCKET' });
    const run = inTurn(
      () => Promise.reject(new TypeError('fetch failed', { cause })),
      () => 'shipped',
    );
    const shop = await shopWith({ saga: held.step('ship', { run, attemptsMax: 1 }) });
    expect(await shop.saga.run()).toEqual({ ship: 'shipped' });
  });

  it('a final step is neither cancelled nor aborted by a refusal after any failed attempt', async () => {
    const shop = await shopWith({ saga: held.step('ship', { run: inTurn(fail, throwStepRefusal) }) });
    const id = await shop.saga.start();
    await pollExpectation(async () => (await shop.saga.status(id)).steps[1].error).toMatch(
      /may have taken effect/,
    );
    expect(await shop.saga.cancel(id)).toBe(false);
    expect(await readTextRows(shop, 't')).toEqual(['hold']);
  });

  it.each([
    ['its own attempt', held.step('ship', { run: fail, attemptsMax: 1 })],
    ['an earlier step', held.local('ship', { run() {} }).local('mail', { run: fail, attemptsMax: 1 })],
  ])(
    "a saga is abandoned at a final step's attemptsMax if the effect of %s may remain",
    async (_, saga) => {
      const shop = await shopWith({ saga });
      const error = await shop.saga.run().catch((thrown) => thrown);
      expect(error).toMatchObject({ code: 'unknown', message: expect.stringContaining('ship may remain') });
      expect((await shop.saga.status(error.transactionId)).state).toBe('abandoned');
      expect(await readTextRows(shop, 't')).toEqual(['hold', 'free']);
      expect(shop.warnings).toMatchObject([{ status: 'saga given up' }]);
    },
  );

  it('a saga is aborted if no attempt of its final step was sent', async () => {
    const shop = await shopWith({ saga: held.step('ship', { run: unsent, attemptsMax: 1 }) });
    await expect(shop.saga.run()).rejects.toMatchObject({ code: 'unavailable', mayHaveExecuted: false });
  });

  it('a saga completes if only the `after` of its remote final step has failed', async () => {
    const saga = held.remote('x', { service: 'shop', attemptsMax: 1 });
    const shop = await shopWith({ saga }, { x: { run: () => 'sent', after: inTurn(fail, () => {}) } });
    expect(await shop.saga.run()).toEqual({ x: 'sent' });
  });

  it('a saga completes if its remote final step took effect before it was given up', async () => {
    const gate = Promise.withResolvers();
    const saga = held.remote('x', { service: 'shop', timeoutMs: 300, attemptsMax: 1 });
    const shop = await shopWith(
      { saga },
      { x: { run: sagaStepThatInsertsText('t', 'x'), after: () => gate.promise } },
    );
    const id = await shop.saga.start();
    await pollExpectation(() => shop.saga.status(id)).toMatchObject({ state: 'compensating' });
    await expect(shop.saga.wait(id, { timeoutMs: 1 })).rejects.toMatchObject({ httpStatus: 504 });
    gate.resolve();
    await shop.saga.wait(id);
    expect(await readTextRows(shop, 't')).toEqual(['hold', 'x']);
  });
});

describe('a pivot that refuses', () => {
  it.each([
    ['at its first attempt', { run: throwStepRefusal }],
    ['after an attempt that was not sent', { run: inTurn(unsent, throwStepRefusal) }],
    ['conclusively', { run: inTurn(fail, throwStepRefusal), isRefusalConclusive: true }],
  ])('a pivot aborts the saga if it refuses %s', async (_, step) => {
    const shop = await shopWith({ saga: held.step('pay', { ...step, pivot: true }) });
    await expect(shop.saga.run()).rejects.toMatchObject({ code: 'already_exists', step: 'pay' });
    expect(await readTextRows(shop, 't')).toEqual(['hold', 'free']);
  });

  it.each([
    ['abort', 'aborted', ['hold', 'free']],
    ['skip', 'committed', ['hold']],
  ])(
    'a pivot that refuses after an unknown outcome is retried until an operator chooses %s',
    async (action, state, left) => {
      const shop = await shopWith({
        saga: held.step('pay', { run: inTurn(fail, throwStepRefusal), pivot: true }),
      });
      const id = await shop.saga.start();
      await pollExpectation(async () => (await shop.saga.status(id)).steps[1].error).toMatch(
        /may have taken effect/,
      );
      expect(await readTextRows(shop, 't')).toEqual(['hold']);
      const body = { step: 'pay', reason: 'Asked the bank.' };
      await pollExpectation(async () => (await shop.operate(id, action, body)).status).toBe(200);
      await pollExpectation(() => shop.saga.status(id)).toMatchObject({
        state,
        resolutions: [{ action, ...body }],
      });
      expect(await readTextRows(shop, 't')).toEqual(left);
      expect(shop.warnings).toContainEqual(expect.objectContaining({ action, ...body }));
    },
  );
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
    migrations: textTableMigration('t'),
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
  await pollExpectation(() => seen).toHaveLength(2);
  await shop.database.updateTable('holdfast_shop_log').set(seen[0]).execute();
  gate.resolve('b');
  expect(await shop.saga.wait(id)).toEqual({ a: 'a', b: 'b' });
});

it('logs a saga that is given up, and responds 409 instead of 503 when its key is reused', async () => {
  const thrown = { code: 402, message: 'card expired' };
  const shop = await shopWith({
    saga: held.step('pay', { run: () => Promise.reject(thrown), compensate() {}, attemptsMax: 2 }),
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
    saga: held.step('pay', { run() {}, compensate: throwStepRefusal }).step('x', { run: throwStepRefusal }),
  });
  const id = await shop.saga.start();
  await pollExpectation(() => shop.saga.status(id)).toMatchObject({
    state: 'compensating',
    skippable: 'pay',
  });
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
  expect(await readTextRows(shop, 't')).toEqual(['hold', 'free']);
});

it('treats seven error codes as refusals, retries all others, and counts the outcomes', async () => {
  const tried = new Set();
  const run = ({ input }) => {
    if (tried.size < tried.add(input).size) throw new HoldfastError(input, 'No.');
  };
  const shop = await shopWith({ saga: defineSaga('s').step('x', { run, compensate() {} }) });
  const ends = Object.keys(errorCodes).map((each) =>
    shop.saga.run(each).then(
      () => [],
      ({ code }) => code,
    ),
  );
  expect((await Promise.all(ends)).flat().sort().join(' ')).toBe(
    'aborted already_exists failed_precondition invalid_argument not_found out_of_range permission_denied',
  );
  const metrics = await metricsOf(shop);
  expect(metrics).toContain('holdfast_transactions_finished_total{name="s",outcome="aborted"} 7');
  expect(metrics).toContain('holdfast_transactions_finished_total{name="s",outcome="committed"} 9');
});

it('a stuck saga is logged, counted, listed first without its input, and retried on request', async () => {
  const gate = Promise.withResolvers();
  const run = inTurn(
    () => gate.promise.then(fail),
    () => {},
  );
  const transactions = { saga: defineSaga('s').step('x', { run, pivot: true }) };
  const shop = await shopWith(transactions);
  const id = await shop.saga.start('secret');
  const data = sql`json_set(data, '$.failures', 19, '$.version', 1000)`;
  await shop.database.updateTable('holdfast_shop_log').set({ data, version: 1000 }).execute();
  expect(await metricsOf(shop)).toMatch(/^holdfast_transactions_active 1$/m);
  gate.resolve();
  await pollExpectation(() => shop.warnings).toMatchObject([{ status: 'transaction stuck', step: 'x' }]);
  await shop.saga.run();
  const list = await (await shop.send(transactionEndpointPaths.transactions)).text();
  expect(JSON.parse(list)).toMatchObject([{ id, state: 'stuck' }, { state: 'committed' }]);
  expect(list).not.toContain('secret');
  const other = await shop.start('shop', {
    migrations: textTableMigration('t'),
    transactions,
    isFurther: true,
  });
  await pollExpectation(() => metricsOf(other)).toMatch(/^holdfast_transactions_stuck 1$/m);
  await shop.operate(id, 'retry', {});
  await shop.saga.wait(id, { timeoutMs: 10_000 });
});

it('stores a bigint in a result as a number or a string, and an instance as its fields', async () => {
  class Receipt {
    id = 7;
  }
  const shop = await shopWith({
    saga: defineSaga('s').step('x', { run: () => [1n, 2n ** 60n, new Receipt()] }),
  });
  expect(await shop.saga.run()).toStrictEqual({ x: [1, '1152921504606846976', { id: 7 }] });
});

it.each([
  ['its own backoff', fail, 60_000],
  ['Retry-After', () => Promise.reject(new Response('', { headers: { 'retry-after': '600' } })), 600_000],
])('delays the retry of a step by %s', async (_, run, pauseMs) => {
  const shop = await shopWith({ saga: defineSaga('s').step('x', { run, backoffMs: 60_000 }) });
  const id = await shop.saga.start();
  await pollExpectation(() => shop.saga.status(id)).toMatchObject({ mayRetry: true });
  const { nextMs, updatedMs } = await shop.saga.status(id);
  expect((nextMs - updatedMs) / pauseMs).toSatisfy((share) => share >= 1 && share <= 1.1);
});

it('a refusal keeps its public details, wherever it was thrown', async () => {
  const publicDetails = { left: 0 };
  const run = () => Promise.reject(new HoldfastError('aborted', 'Sold out.', { publicDetails }));
  const child = defineSaga('child').step('take', { run });
  const transactions = {
    local: defineSaga('local').local('take', { run }),
    remote: defineSaga('remote').remote('take', { service: 'shop' }),
    parent: defineSaga('parent').child('take', { saga: child, input: () => null }),
    commit: defineTwoPhaseCommit('reserve', { participants: ['shop'] }),
  };
  const shop = await shopWith(transactions, { take: { run }, reserve: { prepare: run, commit() {} } });

  for (const name of Object.keys(transactions)) {
    await expect(shop[name].run(), name).rejects.toMatchObject({ code: 'aborted', publicDetails });
  }
});
