import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { replicaStatusPath } from './log-routes.ts';
import { replicate } from './replicate.ts';

const tally = {
  initial: { seen: new Set(), counts: new Map(), total: 0n },
  apply(state, name) {
    state.seen.add(name);
    state.counts.set(name, (state.counts.get(name) ?? 0) + 1);
    state.total += 2n ** 60n;
    return state.counts.get(name);
  },
  query: ({ seen, counts, total, note }) => ({
    seen: [...seen],
    counts: Object.fromEntries(counts),
    total: Number(total / 2n ** 60n),
    note,
  }),
};

const till = {
  initial: { paid: 0, payers: new Set() },
  apply(state, { pay, by }) {
    if (pay === undefined) return 'x'.repeat(60_000);
    state.payers.add(by);
    state.paid += pay;
    return state.paid;
  },
  query: ({ paid, payers }) => ({ paid, payers: [...payers] }),
};

const theatre = {
  initial: { seats: new Set(), bookings: [], byGuest: {} },
  apply(state, { seat, guest, at, returns }) {
    if (seat === undefined) return null;
    const booking = { seat, guest, at: new Date(at), sentAs: typeof at };
    state.seats.add(seat);
    state.bookings.push(booking);
    state.byGuest = Object.groupBy(state.bookings, (each) => each.guest);
    return { date: booking.at, set: state.seats, count: state.seats.size }[returns ?? 'count'];
  },
  query: ({ seats, bookings }) => ({
    seats: [...seats],
    days: bookings.map(({ at }) => at.getUTCDate()),
    sentAs: [...new Set(bookings.map(({ sentAs }) => sentAs))],
  }),
};

/** Never rewrite these archives: each was written by the release that it is named after. */
async function folderOfRelease(version) {
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(import.meta.dirname, `testdata/${version}.tgz`);
  await extract({ file, cwd: folder, preserveOwner: false, maxDecompressionRatio: 10_000 });
  return folder;
}

async function startReplica(machine, folder, port, ports) {
  const replica = {};
  const definition = defineService({
    name: 'tally',
    async http(app, context) {
      replica.state = await replicate(app, context, machine);
    },
  });
  const env = {
    PORT: String(port),
    DATA_DIR: folder,
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'error',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: ports.map((each) => `127.0.0.1:${each}`).join(),
  };
  const service = await startService(definition, { host: nodeHost({ faultsAllowed: false }), env });
  onTestFinished(() => service.drain());

  return { ...replica, status: async () => (await fetch(service.address + replicaStatusPath)).json() };
}

// The threshold for snapshots was low. Two replicas counted "ann" (with the key "first"), and then "ann" and
// "bo" 100 times each. A third was added, and they counted "cy" (with the key "last").
it('keeps the id, members, keys, Sets, Maps and bigints of a log of 0.7.0', async () => {
  const folder = await folderOfRelease('0.7.0');

  // The configuration names a fourth replica, which the stored members lack.
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  const replicas = await Promise.all(
    ports.slice(0, 3).map((port) => startReplica(tally, folder, port, ports)),
  );
  for (const { status } of replicas) {
    await expect.poll(status).toMatchObject({
      logId: 'c8926039cdc8',
      hasLeader: true,
      members: [{ id: 1 }, { id: 2 }, { id: 3 }],
    });
  }

  const [{ state }] = replicas;
  expect(await state.propose('ann', { key: 'first' })).toBe(1);
  expect(await state.propose('cy', { key: 'last' })).toBe(1);
  expect(await state.propose('bo')).toBe(101);
  expect(await state.read()).toEqual({
    seen: ['ann', 'bo', 'cy'],
    counts: { ann: 101, bo: 101, cy: 1 },
    total: 203,
    note: { $type: 'Set', value: 'not a set' },
  });
});

// Ann paid 1 (with the key "twice"), and after 200 large results Bo paid 10 ("in-snapshot"). A JSON snapshot
// followed. Then 100 more large results pushed out "twice", so that its repeat was applied again, and Cy paid
// 100 ("last").
it('replays a log of 0.10.0 as that release ran it, with a key that it had dropped', async () => {
  const folder = await folderOfRelease('0.10.0');
  const ports = [await freePort(), await freePort(), await freePort()];
  const [{ state }] = await Promise.all(ports.map((port) => startReplica(till, folder, port, ports)));

  await expect.poll(() => state.read()).toEqual({ paid: 112, payers: ['ann', 'bo', 'cy'] });
  expect(await state.propose({ pay: 10, by: 'bo' }, { key: 'in-snapshot' })).toBe(11);
  expect(await state.propose({ pay: 1, by: 'ann' }, { key: 'twice' })).toBe(12);
  expect(await state.propose({ pay: 100, by: 'cy' }, { key: 'last' })).toBe(112);
  expect(await state.propose({ pay: 1_000, by: 'di' })).toBe(1_112);

  // From now on, large results push out only results.
  for (let round = 0; round < 30; round++)
    await Promise.all(Array.from({ length: 10 }, (_, n) => state.propose({}, { key: `${round}.${n}` })));
  await expect(state.propose({ pay: 100, by: 'cy' }, { key: 'last' })).rejects.toMatchObject({
    code: 'already_exists',
    retryable: false,
    message: expect.stringContaining('no longer known'),
  });
  expect((await state.read()).paid).toBe(1_112);
});

// Seat n was booked with a Date of day n. The bookings of seats 1 and 2 are in a snapshot in parts, and those
// of 3 to 7 in the journal after it. Those of 3 and 6 had no key.
it('replays a log of 0.11.0, with the Dates and Sets that JSON has changed', async () => {
  const folder = await folderOfRelease('0.11.0');
  const port = await freePort();
  const { state, status } = await startReplica(theatre, folder, port, [port]);
  const all = [1, 2, 3, 4, 5, 6, 7];

  await expect.poll(() => state.read()).toEqual({ seats: all, days: all, sentAs: ['string'] });
  expect(await status()).toMatchObject({ logId: '4e9746e25345' });

  const repeat = (key) => state.propose({ seat: 8, guest: 'ed', at: '2030-01-08' }, { key });
  expect(await repeat('in-snapshot')).toBe(1);
  expect(await repeat('date-in-snapshot')).toBe('2030-01-02T00:00:00.000Z');
  expect(await repeat('date')).toBe('2030-01-04T00:00:00.000Z');
  expect(await repeat('set')).toEqual({});
  expect(await repeat('last')).toBe(7);
  expect(await repeat('new')).toBe(8);
});

// The entry for the rules of version 3 came first. Ann paid 1 (with the key "in-snapshot") and Bo 10, and a
// snapshot followed. Then Cy paid 100 ("last") and Di 1,000. Bo and Di had generated keys.
it('replays a log of 0.12.0, with its rules and both kinds of keys', async () => {
  const folder = await folderOfRelease('0.12.0');
  const port = await freePort();
  const { state, status } = await startReplica(till, folder, port, [port]);

  await expect.poll(() => state.read()).toEqual({ paid: 1_111, payers: ['ann', 'bo', 'cy', 'di'] });
  expect(await status()).toMatchObject({ logId: 'd701b1454051' });
  expect(await state.propose({ pay: 1, by: 'ann' }, { key: 'in-snapshot' })).toBe(1);
  expect(await state.propose({ pay: 100, by: 'cy' }, { key: 'last' })).toBe(111);
  expect(await state.propose({ pay: 10_000, by: 'ed' })).toBe(11_111);
});
