import { expect, it, onTestFinished } from 'vitest';
import { startDrillControlFixture } from '../../testing/drill-control.ts';

const request = { drill: 'partition', system: 'shop' };

/** A control server whose processes only record what is done to them. */
async function startControl(options = {}) {
  const done = [];
  const fleet = { rows: () => [], revive: async () => done.push('revive') > 0 };
  const injector = { impose: async (plan) => void done.push(`impose ${JSON.stringify(plan)}`) };
  const control = await startDrillControlFixture({ fleet, injector, ...options });
  onTestFinished(() => control.close());
  return { ...control, done };
}

it('a drill that has ended can inject no more faults', async () => {
  const { client, done } = await startControl();
  await client.hold(request);
  await client.stop();

  await expect(client.impose({})).rejects.toThrow('No drill is running');
  await expect(client.act({ action: 'kill', names: ['shop-1'] })).rejects.toThrow('No drill is running');

  expect(done).toEqual(['revive', 'impose {}']);
});

it.each([
  ['is stopped', {}, (control) => control.client.stop()],
  ['loses its connection', {}, (control) => control.close()],
  ['falls silent', { silenceMaxMs: 50 }, () => {}],
])('a drill that %s has its processes revived and its faults removed', async (_, options, end) => {
  const control = await startControl(options);
  await control.client.hold(request);

  await end(control);

  await expect.poll(() => control.done).toEqual(['revive', 'impose {}']);
});
