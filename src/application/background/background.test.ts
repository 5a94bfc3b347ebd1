import { expect, it } from 'vitest';
import { sql } from '../../storage/database/index.ts';
import { defineApi, implement } from '../api/index.ts';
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

it('warns of an unknown option of a consumer or a step', async () => {
  const { warnings } = await startBackgroundWorkService(() => {}, { mistake: { maxAttempts: 1 } });

  expect(warnings).toEqual([
    expect.stringMatching(/^The step first of sale has no option maxAttempts\. It takes .*attemptsMax/),
    expect.stringMatching(/^The consumer work has no option maxAttempts\. It takes .*attemptsMax/),
  ]);
});

it('refuses shareTransaction for an effect', () => {
  const jobs = { work: { on: BackgroundTestJob, effect() {}, shareTransaction: true } };
  expect(() => implement(defineApi('shop', {}), { jobs, handlers: {} })).toThrow('only beside handle');
});
