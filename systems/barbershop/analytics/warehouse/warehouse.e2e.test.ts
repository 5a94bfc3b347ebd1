import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Prng } from 'holdfast/std';
import { expect, it, onTestFinished } from 'vitest';
import { appointmentStates } from '../../contracts/states.ts';
import { type EtlRowBatch, emptyEtlRowBatch } from '../../contracts/warehouse.ts';
import { expectedBarberMetrics } from '../testing/ledger.ts';
import { generateSampleChats } from '../testing/seed.ts';
import { queryBarberReport } from './reports.ts';
import { Warehouse } from './warehouse.ts';

async function open() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-warehouse-'));
  const warehouse = await Warehouse.open(join(folder, 'warehouse.duckdb'));
  onTestFinished(() => warehouse.close().then(() => rmSync(folder, { recursive: true })));
  return warehouse;
}

it.each(['in order', 'shuffled'])(
  'batches loaded %s, with duplicates, yield the expected statistics',
  async (order) => {
    const warehouse = await open();
    const prng = new Prng(7);
    const chats = [...generateSampleChats(1, 150, [1, 2])];
    const facts: EtlRowBatch = {
      barbers: [1, 2].map((id) => [id, 'A', 'B', 45, false]),
      chats: chats.map(({ chat }) => chat),
      messages: chats.flatMap(({ messages }) => messages),
      appointments: chats.map(({ chat: [id, customerId, barberId, atMs] }) => {
        return [
          id,
          customerId + prng.below(2),
          barberId,
          atMs + prng.below(1e9),
          0.1,
          appointmentStates[prng.below(7)],
        ];
      }),
    };
    const requested = facts.appointments.map((row) => row.with(5, 'requested'));
    await warehouse.load({ ...facts, messages: [], appointments: requested });
    const places = new Map(facts.messages.map((row) => [row, order === 'in order' ? row[1] : prng.u32()]));
    const arriving = facts.messages.toSorted((a, b) => places.get(a) - places.get(b));
    for (let start = 0; start < arriving.length; start += 700) {
      const messages = arriving.slice(Math.max(0, start - 50), start + 700);
      await warehouse.load({ ...facts, messages: [...messages, ...messages.slice(-9)] });
    }
    expect(await warehouse.needsRebuild()).toBe(order === 'shuffled');

    for (const rebuilds of order === 'in order' ? [false, true] : [true]) {
      if (rebuilds) await warehouse.rebuild();
      for (const range of [{}, { from: '2025-03-01', to: '2025-03-31' }, { from: '2030-01-01' }]) {
        const { days, ...totals } = await queryBarberReport(warehouse, 2, range);
        expect(totals).toMatchObject({ rating: '4.5', ...expectedBarberMetrics(facts, 2, range) });
        expect(days.reduce((sum, day) => sum + day.messages_sent, 0)).toBe(totals.messages_sent);
        for (const { date, ...day } of days.slice(0, 10))
          expect(day).toEqual(expectedBarberMetrics(facts, 2, { from: date, to: date }));
      }
    }
  },
);

it.each(['Pacific/Kiritimati', 'America/Los_Angeles'])(
  'counts every statistic by the days of %s',
  async (zone) => {
    const warehouse = await open();
    const chats = [...generateSampleChats(1, 40, [1, 2])];
    const facts: EtlRowBatch = {
      barbers: [1, 2].map((id) => [id, 'A', 'B', 45, false]),
      chats: chats.map(({ chat }) => chat),
      messages: chats.flatMap(({ messages }) => messages),
      appointments: chats.map(({ chat: [id, customerId, barberId, atMs] }) => [
        id,
        customerId,
        barberId,
        atMs + 1e8,
        5,
        'completed',
      ]),
    };
    await warehouse.load(facts);

    const { days, ...totals } = await queryBarberReport(warehouse, 2, { time_zone: zone });
    expect(totals).toMatchObject(expectedBarberMetrics(facts, 2));
    expect(days).not.toEqual((await queryBarberReport(warehouse, 2, {})).days);

    for (const [index, { date, ...day }] of days.entries()) {
      const range = { from: date, to: date, time_zone: zone };
      expect(day).toEqual(expectedBarberMetrics(facts, 2, range));
      if (index < 3) expect(await queryBarberReport(warehouse, 2, range)).toMatchObject(day);
    }
  },
);

it('a batch that fails leaves neither its rows nor its checkpoint', async () => {
  const warehouse = await open();
  const checkpoint = { cursor: { stream: 'a', position: 1 }, backfill: { tables: [], after: [0, 0] } };
  const batch = { ...emptyEtlRowBatch(), barbers: [[1, 'A', 'B', 0, false]] };
  // The price is too large for its column, and appointments are merged last.
  const failing = { ...batch, appointments: [[1, 2, 1, 0, 1e30, 'requested']] };
  await expect(warehouse.load(failing, { source: 'authen', checkpoint })).rejects.toThrow(/DECIMAL/);
  expect([await queryBarberReport(warehouse, 1, {}), await warehouse.checkpoints()]).toEqual([
    undefined,
    new Map(),
  ]);
  await warehouse.load(batch, { source: 'authen', checkpoint });
  expect(await queryBarberReport(warehouse, 1, {})).toMatchObject({ chats: 0, median_response_s: null });
  expect(await warehouse.checkpoints()).toEqual(new Map([['authen', checkpoint]]));
});
