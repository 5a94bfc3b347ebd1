import { afterAll, beforeAll, expect, it } from 'vitest';
import { keyHeader } from '../../foundation/std/index.ts';
import type { UpstreamState } from '../../network/calls/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';

/** Tests manual ejection from load balancing in a real topology: echo with two instances of echo-a. */

let folder: TestFolder;
let key: string;

beforeAll(async () => {
  folder = new TestFolder(systemConfigText('echo'));
  await folder.up();
  key = readClusterKey(folder.data) ?? '';
});
afterAll(() => folder.close());

/** Attempts that the gateway has sent to each instance so far. */
async function picks(): Promise<Readonly<Record<string, number>>> {
  const { port } = await folder.row('gateway');
  const url = `http://127.0.0.1:${port}/_holdfast/calls?service=echo-a`;
  const answer = await fetch(url, { headers: { [keyHeader]: key } });
  const { upstreams } = (await answer.json()) as { readonly upstreams: readonly UpstreamState[] };
  return Object.fromEntries(upstreams.flatMap((each) => each.instances.map((one) => [one.id, one.picks])));
}

async function callTimes(count: number): Promise<void> {
  const { port } = await folder.row('gateway');
  for (let call = 0; call < count; call++) {
    const { status } = await fetch(`http://127.0.0.1:${port}/echo-a/echo?msg=hi`);
    expect(status).toBe(200);
  }
}

it('eject leaves an instance running and without calls; restore puts it back', async () => {
  await callTimes(1);
  const { pid } = await folder.row('echo-a-1');
  expect(await folder.run('eject', 'echo-a-1')).toEqual({
    code: 0,
    out: 'echo-a-1 is ejected: callers pass it over. ' + 'Undo it with: npx holdfast restore echo-a-1\n',
    err: '',
  });
  expect(await folder.row('echo-a-1')).toMatchObject({ pid, state: 'ejected' });
  const before = await picks();
  await callTimes(20);
  const after = await picks();
  expect(after['echo-a-1']).toBe(before['echo-a-1']);
  expect(after['echo-a-2']).toBe((before['echo-a-2'] ?? 0) + 20);
  expect((await folder.run('calls', 'explain', 'echo-a')).out).toMatch(
    /echo-a-1 .* gets no new calls: an operator ejected it\n/,
  );

  // The last remaining instance cannot be ejected, even through its service name.
  const last = await folder.run('eject', 'echo-a');
  expect(last).toMatchObject({
    code: 1,
    out: 'echo-a-1 is ejected already.\n',
    err: 'echo-a-2 is not ejected: no other instance of echo-a takes calls.\n',
  });

  expect((await folder.run('restore', 'echo-a-1')).out).toBe(
    'echo-a-1 is back: callers choose it again.\n',
  );
  await expect
    .poll(async () => {
      await callTimes(5);
      return (await picks())['echo-a-1'];
    })
    .toBeGreaterThan(after['echo-a-1'] ?? 0);
});

it('rejects one of two concurrent ejections, and clears an ejection on restart', async () => {
  const both = await Promise.all([folder.run('eject', 'echo-a-1'), folder.run('eject', 'echo-a-2')]);
  expect(both.map(({ code }) => code).toSorted()).toEqual([0, 1]);
  const ejected = (await folder.rows()).find(({ state }) => state === 'ejected')?.instance ?? '';
  await folder.run('kill', ejected);
  await expect.poll(async () => (await folder.row(ejected)).state).toBe('ready');
  const { code, err } = await folder.run('eject', 'gateway');
  expect([code, err]).toEqual([1, 'gateway is not ejected: no other instance of gateway takes calls.\n']);
});
