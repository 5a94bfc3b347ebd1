import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { keyHeader } from '../../../foundation/std/index.ts';
import { controlServerPaths } from '../../../operations/control/index.ts';
import { type DrillControlServerFixture, startDrillControlFixture } from '../../testing/drill-control.ts';
import { ProcessFleet } from './fleet.ts';

const request = { drill: 'kill', system: 'shop' };
let control: DrillControlServerFixture;

beforeEach(async () => {
  control = await startDrillControlFixture();
});
afterEach(() => control.close());

/** Replaces the control server with one that has these options. */
async function restart(options: Parameters<typeof startDrillControlFixture>[0]): Promise<void> {
  control.close();
  control = await startDrillControlFixture(options);
}

async function follow(): Promise<AsyncIterator<string>> {
  const asked = get({
    port: control.port,
    path: controlServerPaths.drillEvents,
    headers: { [keyHeader]: control.key },
  });
  asked.on('error', () => {});
  const [answer] = (await once(asked, 'response')) as [IncomingMessage];
  return createInterface(answer)[Symbol.asyncIterator]();
}

it('streams drill events to early and late subscribers, including the abandonment', async () => {
  const { client } = control;
  const early = await follow();
  const lost = await client.hold(request);
  const begun = { type: 'begun', atMs: 1, ...request } as const;
  const broken = { type: 'broken', atMs: 2, text: 'killed: shop-1' } as const;
  await client.tell(begun);
  await client.tell(broken);
  const late = await follow();
  for (const follower of [early, late]) {
    expect(JSON.parse((await follower.next()).value)).toEqual(begun);
    expect(JSON.parse((await follower.next()).value)).toEqual(broken);
  }
  expect(await client.stop()).toEqual({ stopped: request, healed: true });
  expect(JSON.parse((await late.next()).value)).toMatchObject({ type: 'abandoned', healed: true });
  await expect.poll(() => lost.aborted).toBe(true);
  await expect(client.tell(broken)).rejects.toThrow('No drill is running: it was stopped.');
  await expect(client.act({ action: 'pause', names: [] })).rejects.toThrow(
    'No drill is running: it was stopped.',
  );
  await expect(client.impose({})).rejects.toThrow('No drill is running: it was stopped.');
});

it('reports healed: false when the instances do not recover', async () => {
  const fleet = new ProcessFleet([], {} as never);
  // Once draining has begun, the supervised processes are never restarted.
  await fleet.drain();
  await restart({ fleet });
  const { client, said } = control;
  const follower = await follow();
  await client.hold(request);
  expect(await client.stop()).toEqual({ stopped: request, healed: false });
  expect(JSON.parse((await follower.next()).value)).toMatchObject({ type: 'abandoned', healed: false });
  expect(said.at(-1)).toMatch(/ Not all are ready again\. See: npx holdfast ps$/);
});

it('ends a drill whose process hangs', async () => {
  await restart({ silenceMaxMs: 100 });
  const { client, said } = control;
  const lost = await client.hold(request);
  await expect.poll(() => lost.aborted).toBe(true);
  await expect
    .poll(() => said.at(-1))
    .toBe('The drill kill of shop was stopped before there was a verdict.');
  await client.hold(request);
});

it("expects no verdict of an experiment's faults", async () => {
  const { client, said } = control;
  await client.hold({ drill: 'experiment', system: 'shop' });
  await client.stop();
  expect(said.at(-1)).toBe('The fault injection of an experiment with shop is over.');
});

it('rejects a second drill, and any drill when faults are not allowed', async () => {
  await control.client.hold(request);
  await expect(control.client.hold(request)).rejects.toThrow(/^One drill at a time: kill of shop runs\. /);
  await restart({ refusal: 'Not here.' });
  await expect(control.client.hold(request)).rejects.toThrow('Not here.');
});
