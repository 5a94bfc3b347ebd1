import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningTopology } from './testing/topology.ts';

let running: RunningTopology;

beforeAll(async () => {
  running = await RunningTopology.start('http');
});

afterAll(() => running.close());

interface Caller {
  readonly caller: string;
  readonly upstreams: readonly {
    readonly instances: readonly { readonly id: string; readonly picks: number }[];
  }[];
}

describe('holdfast calls explain', () => {
  it('shows every caller of a service with its view of each instance', async () => {
    const [b] = running.addressesOf('echo-b');
    for (let index = 0; index < 5; index++) await fetch(`${b}/call-echo?msg=x`);
    const lines = (await running.output('calls', 'explain', 'echo-a')).split('\n');
    const heads = lines.filter((line) => line.includes(' calls echo-a: '));
    expect(heads.map((line) => line.split(' ')[0])).toEqual(['echo-b-1', 'echo-b-2', 'gateway']);
    for (const id of ['echo-a-1', 'echo-a-2']) {
      const rows = lines.filter((line) => line.startsWith(`  ${id} `));
      expect(rows).toHaveLength(3);
      for (const row of rows) expect(row).toMatch(/ preferred +(healthy|warming up)$/);
    }
  });

  it('prints the same information with --json', async () => {
    const callers = JSON.parse(await running.output('calls', 'explain', 'echo-a', '--json')) as Caller[];
    const [b] = callers;
    expect(b?.caller).toBe('echo-b-1');
    const picks = b?.upstreams[0]?.instances.reduce((sum, instance) => sum + instance.picks, 0);
    expect(picks).toBeGreaterThanOrEqual(5);
  });

  it('shows that a hanging instance is picked less often', async () => {
    const [b] = running.addressesOf('echo-b');
    // A running registry would remove the instance when its lease ends, and its picks with it.
    await running.output('pause', 'registry');
    await running.output('pause', 'echo-a-1');
    try {
      for (let index = 0; index < 12; index++)
        expect((await fetch(`${b}/call-echo?msg=x`)).status).toBe(200);
      const answer = JSON.parse(await running.output('calls', 'explain', 'echo-a', '--json')) as Caller[];
      const instances = answer[0]?.upstreams[0]?.instances ?? [];
      const [paused, other] = instances.map(({ picks }) => picks) as [number, number];
      expect(other).toBeGreaterThan(paused);
    } finally {
      await running.output('resume', 'echo-a-1');
      await running.output('resume', 'registry');
    }
  });

  it.each([
    [['calls', 'explain', 'nobody'], 2, 'There is no service nobody, and no caller.'],
    [['calls', 'explain', 'gateway'], 1, 'No running process calls gateway.'],
    [['calls', 'show', 'echo-a'], 2, 'Name the service to explain: npx holdfast calls explain echo-a'],
    [['calls', 'explain'], 2, 'Name the service to explain: npx holdfast calls explain echo-a'],
  ])('%j exits with code %i and an explanation', async (args, code, text) => {
    const failure = await running.run(...args);
    expect(failure).toMatchObject({ code, err: expect.stringContaining(text) });
  });
});
