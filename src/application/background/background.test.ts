import { once } from 'node:events';
import { expect, it } from 'vitest';
import { HoldfastError } from '../../foundation/std/index.ts';
import { sql } from '../../storage/database/index.ts';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineSaga } from '../transactions/index.ts';
import { PermanentError } from './index.ts';
import { BackgroundTestJob, startBackgroundWorkService } from './testing/kinds.ts';

it('jobs, consumers and steps wait as long as Retry-After asks', async () => {
  const { app, begin } = await startBackgroundWorkService(() => {
    throw new Error('Refused', { cause: new Response(null, { headers: { 'retry-after': '600' } }) });
  });
  const earliestMs = Date.now() + 599_000;
  await begin();

  const postponed = sql`SELECT due FROM (SELECT due FROM holdfast_jobs
    UNION ALL SELECT due FROM holdfast_event_parked
    UNION ALL SELECT due FROM holdfast_shop_log) WHERE due >= ${earliestMs}`;
  await expect.poll(async () => (await postponed.execute(app.database('shop'))).rows).toHaveLength(3);
});

it('jobs, consumers and steps get a signal that is aborted at their timeout', async () => {
  const reasons = {};
  const work = async (kind, { signal }) => {
    if (!signal.aborted) await once(signal, 'abort');
    reasons[kind] = signal.reason.code;
  };
  const { begin } = await startBackgroundWorkService(work, { options: { timeoutMs: 20, attemptsMax: 1 } });
  await begin();

  const code = 'deadline_exceeded';
  await expect.poll(() => reasons).toEqual({ job: code, consumer: code, step: code });
});

it('jobs, consumers and steps end after one attempt that throws a PermanentError', async () => {
  const attempts = [];
  const { app, begin } = await startBackgroundWorkService((kind) => {
    attempts.push(kind);
    throw new PermanentError('No such mailbox.');
  });
  await begin();

  const ended = sql`SELECT error FROM holdfast_jobs WHERE state = 'dead'
    UNION ALL SELECT error FROM holdfast_event_parked WHERE state = 'dead'
    UNION ALL SELECT data FROM holdfast_shop_log WHERE finished IS NOT NULL`;
  await expect
    .poll(async () => (await ended.execute(app.database('shop'))).rows)
    .toEqual(Array(3).fill({ error: expect.stringContaining('No such mailbox.') }));
  expect(attempts.sort()).toEqual(['consumer', 'job', 'step']);
});

it('jobs and consumers still retry another error with the code of a PermanentError', async () => {
  const attempts = { job: 0, consumer: 0, step: 0 };
  const work = (kind) => {
    attempts[kind] += 1;
    if (attempts[kind] === 1) throw new HoldfastError('failed_precondition', 'Not yet.');
  };
  const { begin } = await startBackgroundWorkService(work, { options: { backoffMs: 1 } });
  await begin();

  await expect.poll(() => attempts).toEqual({ job: 2, consumer: 2, step: 1 });
});

it('retries a compensation that throws a PermanentError', async () => {
  const signals = [];
  const compensate = ({ signal }) => {
    if (signals.push(signal) === 1) throw new PermanentError('No refund.');
  };
  const saga = defineSaga('sale')
    .local('charge', { run() {}, compensate })
    .step('ship', { run: () => Promise.reject(new PermanentError('No such street.')) });
  const Shop = defineApi('shop', { buy: { timeoutMs: 60_000 } });
  const handlers = { buy: (_, { sagas }) => sagas.saga.run({}) };
  await using app = await startServices([implement(Shop, { sagas: { saga }, handlers })]);

  await expect(app.client(Shop).buy()).rejects.toThrow('No such street.');
  await expect.poll(() => signals.map(({ aborted }) => aborted)).toEqual([false, false]);
});

it('refuses shareTransaction for an effect', () => {
  const jobs = { work: { on: BackgroundTestJob, effect() {}, shareTransaction: true } };
  expect(() => implement(defineApi('shop', {}), { jobs, handlers: {} })).toThrow('only beside handle');
});
