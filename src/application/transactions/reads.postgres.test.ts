import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../storage/database/testing/postgres/index.ts';
import { defineSaga, withDates } from './index.ts';
import { deskWithUnfinishedRefunds } from './testing/refunds.ts';
import { openTransactionFixture } from './testing/stage.ts';

const Refund = withDates(z.object({ org: z.string(), n: z.int(), at: z.date().default(new Date(5)) }));
const byOrg = { group: ({ org }) => org };
const refundWith = (options) =>
  defineSaga('refund', Refund, options)
    .step('check', { run: ({ input }) => input.n * 2, compensate() {} })
    .waitFor('approval', { formerName: 'ok', timeoutMs: Temporal.Duration.from({ weeks: 1 }) })
    .sleep('cool-off', ({ input }) => Temporal.Duration.from({ days: input.n }));

const numbersOf = async (listing) => (await listing).items.map(({ input }) => input.n);

describe.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('on %s', (_, newPlace) => {
  const open = () => openTransactionFixture(newPlace, ['desk']);

  it('finds a saga by its key or id, only in its own group', async () => {
    const { refund, database } = await (await open())('desk', {
      transactions: { refund: refundWith(byOrg) },
    });
    const id = await database.transaction().execute(async (tx) => {
      await refund.start({ org: 'a', n: 2 }, { key: 'k', tx });
      return (await refund.find({ key: 'k', group: 'a', tx })).id;
    });
    const find = () => refund.find({ key: 'k', group: 'a' });

    const input = { org: 'a', n: 2, at: new Date(5) };
    const waiting = { id, input, group: 'a', state: 'waiting', step: 'approval', waitingFor: 'approval' };
    await expect.poll(find).toMatchObject({ ...waiting, results: { check: 4 } });
    expect((await find()).nextMs - Date.now()).toBeCloseTo(7 * 86_400_000, -6);
    expect(await refund.find({ id, allGroups: true })).toEqual(await find());

    for (const other of [
      { key: 'k', group: 'b' },
      { id, group: 'b' },
      { key: 'x', group: 'a' },
      { id: '\0', group: 'a' },
    ])
      expect(await refund.find(other)).toBeUndefined();
    for (const read of [refund.status, refund.wait]) {
      await expect(read(id)).rejects.toThrow('allGroups');
      await expect(read(id, { group: 'b' })).rejects.toMatchObject({ code: 'not_found' });
    }
    await expect(refund.find({ key: 'k' })).rejects.toThrow('allGroups');
    await expect(refund.list()).rejects.toThrow('allGroups');

    await refund.signal(id, 'approval', true);
    await expect.poll(find).toMatchObject({ state: 'waiting', step: 'cool-off', waitingFor: undefined });
    expect((await find()).nextMs - Date.now()).toBeCloseTo(2 * 86_400_000, -6);
  });

  it('lists sagas and children by group, state and signal, in pages', async () => {
    const child = refundWith(byOrg);
    const batch = defineSaga('batch').each('all', { saga: child, items: () => [{ org: 'c', n: 5 }] });
    const desk = await (await open())('desk', { transactions: { refund: child, batch } });
    const { refund } = desk;
    const ids = [];
    for (const [n, org] of [...'aaaab'].entries()) {
      ids.push(await refund.start({ org, n }));
      await expect.poll(async () => (await refund.status(ids[n], { group: org })).state).toBe('waiting');
    }
    await desk.batch.start(null);
    const approvals = (options) => refund.list({ waitingFor: 'approval', ...options });
    await expect.poll(() => numbersOf(approvals({ allGroups: true }))).toEqual([0, 1, 2, 3, 4, 5]);

    await refund.signal(ids[0], 'approval', true);
    const first = await approvals({ group: 'a', limit: 2 });
    expect(await numbersOf(first)).toEqual([1, 2]);
    expect(await approvals({ group: 'a', cursor: first.cursor })).toMatchObject({
      items: [{ id: ids[3] }],
      cursor: undefined,
    });

    await refund.wait(ids[0], { group: 'a' });
    expect(await numbersOf(refund.list({ group: 'a', state: 'committed' }))).toEqual([0]);
    expect(await numbersOf(refund.list({ group: 'a', reverse: true }))).toEqual([3, 2, 1, 0]);
    expect(await numbersOf(approvals({ group: 'c' }))).toEqual([5]);
    expect(await numbersOf(approvals({ group: 'a', state: 'committed' }))).toEqual([]);
    for (const bad of [{ waitingFor: 'check' }, { state: "' OR 1" }, { cursor: 'x' }])
      await expect(refund.list({ group: 'a', ...bad })).rejects.toMatchObject({ code: 'invalid_argument' });
  });

  it('gives a saga its group once a release has one, past inputs that give none', async () => {
    const start = await open();
    const before = await start('desk', { transactions: { refund: refundWith() } });
    await Promise.all(Array.from({ length: 130 }, () => before.refund.start({ org: '?', n: 0 })));
    await before.refund.start({ org: 'a', n: 1 }, { key: 'k' });
    const waiting = (desk, scope) =>
      numbersOf(desk.refund.list({ waitingFor: 'approval', limit: 200, ...scope }));
    await expect.poll(() => waiting(before)).toHaveLength(131);
    await before.stop();

    const group = ({ org }) => (org === '?' ? undefined : org);
    const after = await start('desk', { transactions: { refund: refundWith({ group }) } });
    expect(await after.refund.find({ key: 'k', group: 'a' })).toMatchObject({ group: 'a' });
    await expect.poll(() => waiting(after, { group: 'a' })).toEqual([1]);
    expect(await waiting(after, { allGroups: true })).toHaveLength(131);
    expect(after.warnings).toMatchObject([{ status: 'saga has no group' }]);
    await expect(after.refund.start({ org: '?', n: 0 })).rejects.toThrow('The group of refund');
  });

  it('lists the sagas that 0.12.0 has written, before and after they get their groups', async () => {
    const place = await newPlace();
    await restoreDump(place, new URL('testdata/in-flight-0.12.0', import.meta.url));
    const start = await openTransactionFixture(async () => place, ['desk']);
    const aheadMs = Date.UTC(2024, 0, 1, 1) - Date.now();
    const { refund, database } = await start('desk', {
      ...deskWithUnfinishedRefunds(false, byOrg),
      aheadMs,
    });
    const list = async (options) => (await refund.list(options)).items.map(({ input }) => input.stopsAt);

    await expect.poll(() => list({ group: 'b' })).toEqual(['pay']);
    await expect.poll(() => list({ group: 'a', waitingFor: 'approval' })).toEqual(['approval']);

    // The transaction keeps the rows as 0.12.0 leaves them.
    await database.transaction().execute(async (tx) => {
      await tx
        .updateTable('holdfast_desk_log')
        .set({ name: '', grp: '', signal: null, listed: 0 })
        .execute();
      expect(await list({ allGroups: true, tx })).toHaveLength(6);
      expect(await list({ allGroups: true, waitingFor: 'approval', limit: 1, tx })).toEqual(['approval']);
      expect(await list({ group: 'a', tx })).toEqual([]);
    });
  });
});

it('refuses a wait of months when the saga is defined', () => {
  expect(() => defineSaga('late').sleep('long', Temporal.Duration.from({ months: 1 }))).toThrow('use days');
});
