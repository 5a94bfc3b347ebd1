import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost } from 'holdfast/host/node';
import { expect, it, onTestFinished } from 'vitest';
import { emptyEtlRowBatch } from '../contracts/warehouse.ts';
import { EtlPipeline } from './etl.ts';
import { limits } from './limits.ts';
import { WarehouseClient } from './warehouse-client.ts';

const barber = { ...emptyEtlRowBatch(), barbers: [[1, 'Ann', 'Lee', 0, false]] };
const children = [];
subscribe('child_process', ({ process }) => children.push(process));
const isRunning = (child) => child.exitCode === null && child.signalCode === null;

/** A clock that moves only through `advance`. */
function manualClock() {
  const timers = new Set();
  let nowMs = 0;
  return {
    nowMs: () => nowMs,
    wallMs: () => Date.parse('2027-01-01') + nowMs,
    setTimer(delayMs, fire) {
      const timer = { atMs: nowMs + delayMs, fire };
      timers.add(timer);
      return { cancel: () => timers.delete(timer) };
    },
    advance(ms) {
      nowMs += ms;
      for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.fire();
    },
  };
}

async function open() {
  children.length = 0;
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-warehouse-'));
  const settings = { file: join(folder, 'warehouse.duckdb'), memoryMb: limits.memoryMb };
  const clock = manualClock();
  const host = { disk: nodeHost({ faultsAllowed: false }).disk, clock };
  const { warehouse, checkpoints } = await WarehouseClient.open(settings, host);
  onTestFinished(() => warehouse.close().then(() => rmSync(folder, { recursive: true })));

  const rest = async (ms = limits.idleMs) => {
    clock.advance(ms);
    await expect.poll(() => children.some(isRunning)).toBe(false);
  };
  return { warehouse, checkpoints, settings, host, clock, rest };
}

/** Runs the ETL against sources of which only authen has events, and which export no rows. */
function startEtl({ warehouse, checkpoints, host }, events) {
  const respond = (service, { path, json }) => {
    const all = service === 'authen' ? events : [];
    if (path.includes('export')) return { rows: [], lastId: 0 };
    if (json === undefined) return { log: { head: all.length } };
    return { stream: 's', mark: '', next: all.length, missed: 0, lost: 0, events: all.slice(json.after) };
  };
  const calls = { request: async (service, sent) => ({ status: 200, json: () => respond(service, sent) }) };
  const context = { env: {}, host, calls, log: { info() {}, warn() {} } };
  const etl = new EtlPipeline({ warehouse, checkpoints }, context);
  onTestFinished(() => etl.close());
  return etl;
}

it('ends the process after an idle minute, and starts it again for a report', async () => {
  const { warehouse, clock, rest } = await open();
  await warehouse.call('load', barber);
  clock.advance(limits.idleMs - 1);
  await warehouse.call('allBarbersReport', {});
  expect(children).toHaveLength(1);

  await rest();
  expect(children[0].exitCode).toBe(0);
  expect(await warehouse.call('allBarbersReport', {})).toMatchObject([{ first_name: 'Ann' }]);
  expect(children).toHaveLength(2);
});

it("runs in analytics' own process if Node's permission model forbids a child process", async () => {
  process.permission = { has: (scope) => scope !== 'child' };
  onTestFinished(() => void delete process.permission);
  const { warehouse, rest } = await open();

  await warehouse.call('load', barber);
  await rest();

  expect(await warehouse.call('allBarbersReport', {})).toMatchObject([{ first_name: 'Ann' }]);
  expect(children).toEqual([]);
});

it('serves the calls that arrive while the process is ending from one new process', async () => {
  const { warehouse, clock } = await open();
  clock.advance(limits.idleAfterOpeningMs);
  const calls = [warehouse.call('load', barber), warehouse.call('needsRebuild')];
  expect(await Promise.all(calls)).toEqual([undefined, false]);
  expect(children.map(isRunning)).toEqual([false, true]);
});

it('advances as_of without the process, and starts it for a new row and to scrub a deletion', async () => {
  const opened = await open();
  const { warehouse, clock, rest } = opened;
  const events = [];
  const publish = (name, payload) => events.push({ name, payload: JSON.stringify(payload) });
  const etl = startEtl(opened, events);
  await etl.run();

  // Runs without rows do not keep the process.
  clock.advance(limits.idleMs - 1);
  await etl.run();
  await rest(1);
  expect(await etl.run()).toEqual({ as_of: new Date(clock.wallMs()).toISOString(), rows: 0 });
  expect(children).toHaveLength(1);

  const names = { firstName: 'Quixotic', lastName: 'Zed' };
  publish('authen.user-created', { userId: 7, userType: 'employee', barber: names });
  expect(await etl.run()).toMatchObject({ rows: 1 });
  await rest();
  expect(readFileSync(warehouse.file, 'latin1')).toContain('Quixotic');

  publish('authen.user-deleted', { userId: 7, needsScrub: true });
  await etl.run();
  await rest();
  expect(readFileSync(warehouse.file, 'latin1')).not.toContain('Quixotic');
});

it('refuses a second instance while no process has the file open', async () => {
  const { settings, host, rest } = await open();
  await rest();
  await expect(WarehouseClient.open(settings, host)).rejects.toMatchObject({
    code: 'failed_precondition',
    message: expect.stringContaining('Run one instance of analytics only'),
  });
});

it('fails the calls of a killed process as unavailable, and keeps what it had committed', async () => {
  const { warehouse } = await open();
  await warehouse.call('load', barber);
  children[0].kill('SIGKILL');
  await expect(warehouse.call('allBarbersReport', {})).rejects.toMatchObject({ code: 'unavailable' });
  expect(await warehouse.call('allBarbersReport', {})).toHaveLength(1);
});

it('ends the process when its parent is gone, even during a query', async () => {
  const { warehouse } = await open();
  const [child] = children;
  const endless = warehouse.call('export', 'SELECT sum(hash(range)) FROM range(1e15::BIGINT)');
  await warehouse.call('needsRebuild');

  child.disconnect();
  await Promise.all([once(child, 'exit'), expect(endless).rejects.toThrow('ended with')]);
});

it('passes on the code of an error, and outlives the signals that stop a service', async () => {
  const { warehouse } = await open();
  for (const signal of ['SIGINT', 'SIGTERM']) children[0].kill(signal);
  await expect(warehouse.call('allBarbersReport', { time_zone: 'Mars/Base' })).rejects.toMatchObject({
    code: 'invalid_argument',
  });
  expect(children.map(isRunning)).toEqual([true]);
});
