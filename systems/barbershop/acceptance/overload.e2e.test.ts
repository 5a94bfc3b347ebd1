import { expect, it, onTestFinished } from 'vitest';
import { BarbershopUnderTest, realTimeouts } from '../testing/barbershop.ts';
import { errorBody } from '../testing/rows.ts';

// Each test has a shop of its own, because the gateway's real timeout could fail any other request.
it.each([
  ['shop', {}],
  ['lab', { AUTH: 'lab' }],
])('a %s names the instance that timed out or is overloaded', async (_, env) => {
  const shop = await BarbershopUnderTest.startSmall({ ...realTimeouts, ...env }, { authen: 2 });
  onTestFinished(() => shop.stop());

  const ask = (path: string) => shop.ask('GET', `/authen/utilities/${path}`);
  const greetings = new Set();
  const reachedCount = async () => {
    const { status, text } = await ask('status');
    if (status === 202) greetings.add(text);
    return greetings.size;
  };
  await expect.poll(reachedCount).toBe(2);

  // Send ten requests for each of the two instances.
  const sleepers = Promise.all(Array.from({ length: 20 }, () => ask('sleepy')));
  const tooBusy = /^Service at 127\.0\.0\.1:\d+ is too busy to process the request passed\.$/;
  const refusal = async () => {
    const { status, body, headers } = await ask('status');
    return [status, body, headers.get('retry-after')];
  };
  await expect.poll(refusal).toEqual([503, errorBody(expect.stringMatching(tooBusy)), '1']);
  const timedOut = (await sleepers).filter(({ status }) => status === 504);
  const tooSlow = /^Request passed to 127\.0\.0\.1:\d+ has timed out\.$/;
  expect(timedOut[0]?.body).toEqual(errorBody(expect.stringMatching(tooSlow)));
  expect(shop.log).toMatch(
    /Attempt 1 - Error on requesting GET http:\/\/127\.0\.0\.1:\d+\/utilities\/sleepy: /,
  );
  expect(shop.log).toMatch(/ALERT: Load on authen \[127\.0\.0\.1:\d+\] has exceeded 5 req\/s/);
});
