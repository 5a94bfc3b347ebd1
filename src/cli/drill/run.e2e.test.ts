import { setTimeout as pass } from 'node:timers/promises';
import { expect, it, type TestContext } from 'vitest';
import type { DrillEvent, ProcessStatusRow } from '../../operations/control/index.ts';
import type { Check, Clients, DrillContext, ResolvedSystem } from '../../operations/topology/index.ts';
import { startDrillControlFixture } from '../testing/drill-control.ts';
import type { SupervisorControlClient } from '../up/driver/control-client.ts';
import { limits } from './limits.ts';
import { type DrillOptions, runDrill } from './run.ts';
import type { DrillTarget } from './target.ts';

/** Uses a drill that injects no faults, to test how the runner handles other failures. */

const clients: Clients = {
  stop: async () => {},
  check: async () => [{ name: 'satisfied', counterExample: [] }],
};

/** Each test has its own control server and mostly waits, so they run concurrently. */
async function setUp({ onTestFinished }: TestContext, processes: Partial<ProcessStatusRow>[] = []) {
  const control = await startDrillControlFixture();
  onTestFinished(() => control.close());
  const told: DrillEvent[] = [];

  function optionsWith(
    startClients: (context: DrillContext) => Promise<Clients>,
    drills = control.client,
  ): DrillOptions {
    const drill = { clients: async () => ({ startClients }) };
    return {
      drill: { name: 'calm', summary: '', isSpared: false, isFor: () => true, run: async () => {} },
      system: { name: 'shop', services: [], drill } as unknown as ResolvedSystem,
      client: {
        drills,
        list: async () => ({ processes, events: [] }),
      } as unknown as SupervisorControlClient,
      context: {} as never,
      rows: [],
      cut: [],
      interrupted: new AbortController().signal,
      onEvent: (event) => told.push(event),
      keep: async () => {},
    };
  }
  return { control, told, optionsWith };
}

it.concurrent('does not stop the next drill when it learns late that its own was stopped', async (test) => {
  const { control, optionsWith } = await setUp(test);
  const { client } = control;
  const next = Promise.withResolvers<void>();
  const stopLate = async () => {
    await next.promise;
    return client.stop();
  };
  const begun = Promise.withResolvers<void>();
  const start = async (): Promise<Clients> => {
    begun.resolve();
    return clients;
  };
  const first = runDrill(optionsWith(start, { ...client, stop: stopLate }));
  await begun.promise;
  await client.stop();
  await client.hold({ drill: 'kill', system: 'shop' });
  next.resolve();
  expect(await first).toEqual({ kind: 'lost', leftBehind: undefined });
  await client.tell({ type: 'phase', atMs: 1, phase: 'breaking' });
});

it.concurrent('can be stopped while its clients are starting, and still cleans them up', async (test) => {
  const { control, optionsWith } = await setUp(test);
  const begun = Promise.withResolvers<void>();
  const arrived = Promise.withResolvers<Clients>();
  const start = (): Promise<Clients> => {
    begun.resolve();
    return arrived.promise;
  };
  const drill = runDrill(optionsWith(start));
  await begun.promise;
  await control.client.stop();
  // Clients that finish starting after the stop must still remove their test data.
  const left = Promise.withResolvers<void>();
  arrived.resolve({
    ...clients,
    stop: async () => Promise.reject(new Error('Nobody has seen anything.')),
    cleanUp: async () => left.resolve(),
  });
  await left.promise;
  expect(await drill).toEqual({ kind: 'lost', leftBehind: undefined });
});

it.concurrent('cleans up once if its checks are interrupted, and reports a failed clean-up', async (test) => {
  const { optionsWith } = await setUp(test);
  const done: string[] = [];
  const isChecking = Promise.withResolvers<void>();
  const start = async (): Promise<Clients> => ({
    stop: async () => void done.push('stop'),
    check: () => {
      done.push('check');
      isChecking.resolve();
      return new Promise(() => {});
    },
    cleanUp: () => {
      done.push('clean up');
      return Promise.reject(new Error('The door is locked.'));
    },
  });
  const interruption = new AbortController();
  const drill = runDrill({ ...optionsWith(start), interrupted: interruption.signal });
  await isChecking.promise;
  interruption.abort();
  expect(await drill).toEqual({ kind: 'interrupted', healed: true, leftBehind: 'The door is locked.' });
  expect(done).toEqual(['stop', 'check', 'clean up']);
});

it.concurrent('does not report a manually ejected instance as ready', async (test) => {
  const { told, optionsWith } = await setUp(test, [
    { instance: 'shop-1', state: 'ready' },
    { instance: 'shop-2', state: 'ejected' },
  ]);
  await runDrill(optionsWith(async () => clients));
  expect(told.flatMap((event) => (event.type === 'healed' ? event.text : []))).toEqual([
    'healed: all are ready but shop-2, ejected by hand',
  ]);
});

it.concurrent('applies the timeout to each step, not to the whole drill', async (test) => {
  const { control, told, optionsWith } = await setUp(test);
  const steps = ['one', 'two', 'three', 'four', 'five'];
  const run = async (target: DrillTarget): Promise<void> => {
    for (const step of steps) {
      target.say(step);
      await target.pass(250);
    }
    target.say('one that hangs');
    await new Promise(() => {});
  };
  const isOver = Promise.withResolvers<void>();
  const onEvent = (event: DrillEvent): void => {
    told.push(event);
    if (event.type === 'phase' && event.phase === 'healing') isOver.resolve();
  };
  const options = optionsWith(async () => clients);
  const drill = runDrill({ ...options, drill: { ...options.drill, run }, stepMaxMs: 1_000, onEvent });
  await isOver.promise;
  expect(told.flatMap((event) => (event.type === 'broken' ? event.text : []))).toEqual([
    ...steps,
    'one that hangs',
  ]);
  await control.client.stop();
  await drill;
});

it.concurrent('counts operations during the drill, but only failed ones during the checks', async (test) => {
  const { told, optionsWith } = await setUp(test);
  const start = async ({ record }: DrillContext): Promise<Clients> => {
    record({ client: 'ada', startMs: performance.now() });
    return {
      ...clients,
      async stop() {
        for (let count = 0; count < 9; count++) record({ client: 'ada', startMs: performance.now() });
        record({ client: 'ada', startMs: performance.now(), error: 'an order is gone' });
        // This is long enough for a sample to be sent, if sampling were still active.
        await pass(2 * limits.samplePeriodMs);
      },
    };
  };
  const options = optionsWith(start);
  const end = await runDrill({ ...options, drill: { ...options.drill, isSpared: true } });
  const types = told.map((event) => (event.type === 'phase' ? event.phase : event.type));
  expect(types.slice(-2)).toEqual(['checking', 'verdict']);
  const report = end.kind === 'judged' ? end.report : undefined;
  expect(report).toMatchObject({ ok: false, operations: 2, errors: 1 });
  expect(report?.checks).toContainEqual({ name: 'no-errors', counterExample: ['ada: an order is gone'] });
  expect(report?.figures.reduce((sum, { operations }) => sum + operations, 0)).toBe(1);
});

it.concurrent('keeps sending heartbeats to up while the clients run their checks', async (test) => {
  const { control, optionsWith } = await setUp(test);
  const isTold = Promise.withResolvers<void>();
  let count = 0;
  const tell: typeof control.client.tell = (event) => {
    if (event.type === 'phase' && event.phase === 'checking' && ++count === 2) isTold.resolve();
    return control.client.tell(event);
  };
  const check = async (): Promise<readonly Check[]> => {
    await isTold.promise;
    return clients.check();
  };
  const start = async (): Promise<Clients> => ({ ...clients, check });
  expect(await runDrill(optionsWith(start, { ...control.client, tell }))).toMatchObject({ kind: 'judged' });
});

it.concurrent('reports why the clients could not start', async (test) => {
  const { told, optionsWith } = await setUp(test);
  await runDrill(optionsWith(async () => Promise.reject(new Error('The shop is closed.'))));
  expect(told.at(-1)).toMatchObject({
    type: 'verdict',
    report: {
      ok: false,
      checks: [{ name: 'clients', notJudged: 'They could not begin: The shop is closed.' }],
    },
  });
});

it.concurrent('delivers a verdict even when an error message is 1 MB long', async (test) => {
  const { control, optionsWith } = await setUp(test);
  const page = `<html>${'x'.repeat(1_000_000)}`;
  await runDrill(optionsWith(async () => Promise.reject(new Error(page))));
  expect(control.said.at(-1)).toBe('The drill calm of shop is over.');
});
