import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { HoldfastError } from '../../../../foundation/std/index.ts';
import { defineSaga, withDates } from '../../index.ts';
import { openTransactionFixture } from '../../testing/stage.ts';

const migrations = ['CREATE TABLE effects (id {id}, what TEXT)'];
const range = (count) => [...Array(count).keys()];
const note = (tx, what) => tx.insertInto('effects').values({ what }).execute();
const refuse = () => {
  throw new HoldfastError('failed_precondition', 'Refused.');
};

/** A local step that records itself and its compensation, and returns its input. */
const noting = (name, isRefused = () => false) => ({
  run: ({ tx, input }) => (isRefused(input) ? refuse() : note(tx, `${name} ${input}`).then(() => input)),
  compensate: ({ tx, input }) => note(tx, `undo ${name} ${input}`),
});
const childWith = (isRefused) => defineSaga('file', z.int()).local('write', noting('write', isRefused));
const parentOf = (saga, options) =>
  defineSaga('import')
    .local('open', noting('open'))
    .each('files', { saga, items: ({ input }) => range(input), concurrency: 1, ...options });

/** Tests `each`, `repeat` and `child` on one kind of database (SQLite or PostgreSQL). */
export function defineChildSagaTests(newPlace) {
  async function open(parent, others) {
    const start = await openTransactionFixture(newPlace, ['shop']);
    const startWith = (more) => start('shop', { migrations, transactions: { parent, ...others }, ...more });
    const shop = await startWith();
    const rowsOf = (table) => shop.database.selectFrom(table).selectAll().orderBy('id').execute();
    const effects = async () => (await rowsOf('effects')).map(({ what }) => what);
    const childrenOf = async (id) => (await shop.parent.status(id)).steps[1].children;
    return { ...shop, startWith, rowsOf, effects, childrenOf };
  }

  describe('results', () => resultTests(open));
  describe('aborts', () => abortTests(open));
  describe('pivots', () => pivotTests(open));
  describe('retries with collectFailures', () => retryTests(open));
  describe('waiting', () => waitingTests(open));
}

function resultTests(open) {
  it('are in order, also when nested, and keep their dates', async () => {
    const dated = { run: ({ input }) => new Date(input), result: withDates(z.date()) };
    const inner = defineSaga('folder').each('days', {
      saga: defineSaga('day').step('at', dated),
      items: ({ input }) => range(input),
    });
    const shop = await open(parentOf(inner, { concurrency: 3 }).child('last', { saga: childWith() }));

    expect(await shop.parent.run(3)).toEqual({
      open: 3,
      files: range(3).map((count) => ({ days: range(count).map((ms) => ({ at: new Date(ms) })) })),
      last: { write: 3 },
    });
  });

  it('of a loop are those of its last round, and its record does not grow', async () => {
    const loop = defineSaga('loop').repeat('count', {
      saga: childWith(),
      input: ({ last }) => (last?.write ?? 0) + 1,
      until: ({ last, input }) => last.write === input,
    });
    const shop = await open(loop);

    expect(await shop.parent.run(1)).toEqual({ count: { write: 1 } });
    expect(await shop.parent.run(25)).toEqual({ count: { write: 25 } });
    const [one, other] = await shop.rowsOf('holdfast_shop_log');
    expect(Math.abs(one.data.length - other.data.length)).toBeLessThan(8);
  });

  it('include the failures, if those are collected', async () => {
    const child = childWith().local(
      'check',
      noting('check', (n) => n === 0),
    );
    const shop = await open(parentOf(child, { collectFailures: true }));

    expect((await shop.parent.run(2)).files).toEqual([
      { status: 'rejected', reason: expect.objectContaining({ message: 'Refused.', step: 'check' }) },
      { status: 'fulfilled', value: { write: 1, check: 1 } },
    ]);
    expect(await shop.effects()).toEqual(['open 2', 'write 0', 'undo write 0', 'write 1', 'check 1']);
  });

  it('that are too large throw when they are read', async () => {
    const large = defineSaga('large').step('text', { run: () => 'x'.repeat(250_000) });
    const results = await (await open(parentOf(large, { concurrency: 10 }))).parent.run(17);
    expect(() => results.files).toThrow('store large values in a table');
  });
}

function abortTests(open) {
  it('a refusal starts no further child, and compensates all in reverse order', async () => {
    const shop = await open(parentOf(childWith((n) => n === 2)));
    const id = await shop.parent.start(5);

    await expect(shop.parent.wait(id)).rejects.toMatchObject({ message: 'Refused.', step: 'files' });
    expect((await shop.effects()).join()).toBe(
      'open 5,write 0,write 1,undo write 1,undo write 0,undo open 5',
    );
    expect(await shop.childrenOf(id)).toMatchObject({ total: 5, started: 3, failed: 1, compensated: 3 });
  });

  it('a later step that refuses compensates grandchildren', async () => {
    const inner = defineSaga('folder').child('file', { saga: childWith() });
    const shop = await open(parentOf(inner).local('close', { run: refuse }));

    await expect(shop.parent.run(2)).rejects.toMatchObject({ step: 'close' });
    expect((await shop.effects()).slice(3)).toEqual(['undo write 1', 'undo write 0', 'undo open 2']);
  });

  it.each([
    [() => range(100_001), 'would run 100001 children, and may run 100000'],
    [() => [1, 'two'], 'cannot start its child at position 1'],
    [() => undefined, 'needs a list of items'],
  ])('wrong items start no child (%#)', async (items, message) => {
    const shop = await open(parentOf(childWith(), { items }));
    await expect(shop.parent.run(0)).rejects.toThrow(message);
    expect(await shop.effects()).toEqual(['open 0', 'undo open 0']);
  });

  it('a compensation that an operator skips leaves the parent abandoned', async () => {
    const child = defineSaga('file').local('write', { run() {}, compensate: refuse });
    const shop = await open(parentOf(child).local('close', { run: refuse }));
    const id = await shop.parent.start(1);

    await expect.poll(async () => (await shop.childrenOf(id))?.shown[0].skippable).toBe('write');
    const { shown } = await shop.childrenOf(id);
    await shop.send(`/_holdfast/transactions/${shown[0].id}/skip`, { step: 'write', reason: 'Gone.' });

    await expect(shop.parent.wait(id)).rejects.toMatchObject({ code: 'unknown' });
    expect((await shop.parent.status(id)).state).toBe('abandoned');
  });
}

function pivotTests(open) {
  it.each([true, false])(
    'after that of a grandchild (declared: %s), refusals are retried',
    async (pivot) => {
      const refusals = { pay: 0, close: 0 };
      const { run } = noting('pay', (n) => n === 1 && refusals.pay++ < 2);
      const inner = defineSaga('folder').child('file', {
        saga: defineSaga('file').local('pay', { run, pivot }),
      });
      const close = noting('close', () => refusals.close++ < 1);
      const shop = await open(parentOf(inner).waitFor('go').local('close', close));
      const id = await shop.parent.start(2);

      await shop.parent.wait(id, { until: 'files' });
      expect(await shop.parent.cancel(id)).toBe(false);
      await shop.parent.signal(id, 'go', true);

      await shop.parent.wait(id);
      expect(await shop.effects()).toEqual(['open 2', 'pay 0', 'pay 1', 'close 2']);
    },
  );

  it('abort the parent if all of them refuse', async () => {
    const child = defineSaga('file').local('pay', { run: refuse, pivot: true });
    const shop = await open(parentOf(child, { concurrency: 3 }));

    await expect(shop.parent.run(5)).rejects.toThrow('Refused.');
    expect(await shop.effects()).toEqual(['open 5', 'undo open 5']);
  });
}

function waitingTests(open) {
  const file = childWith().waitFor('approved');
  const waitingIds = async (shop, id, count) => {
    const waiting = async () =>
      (await shop.childrenOf(id))?.shown.filter(({ state }) => state === 'waiting');
    await expect.poll(waiting).toHaveLength(count);
    return (await waiting()).map((child) => child.id);
  };

  it('children hold their places, and are cancelled with their parent', async () => {
    const shop = await open(parentOf(file, { concurrency: 2 }), { file });
    const id = await shop.parent.start(9);
    const [childId] = await waitingIds(shop, id, 2);

    expect(await shop.rowsOf('holdfast_shop_log')).toMatchObject([{ state: 'waiting', due: null }]);
    expect(await shop.file.cancel(childId)).toBe(false);
    expect(await shop.parent.cancel(id)).toBe(true);

    await expect(shop.parent.wait(id)).rejects.toThrow('cancelled');
    expect((await shop.effects()).sort().join()).toBe(
      'open 9,undo open 9,undo write 0,undo write 1,write 0,write 1',
    );
  });

  it('children are kept beyond the retention, and removed with their parent', async () => {
    const shop = await open(parentOf(childWith()).waitFor('go'));
    const [finished, waiting] = await Promise.all([shop.parent.start(2), shop.parent.start(3)]);
    await shop.parent.signal(finished, 'go', true);
    await shop.parent.wait(finished);
    await expect.poll(async () => (await shop.parent.status(waiting)).steps[2].state).toBe('waiting');

    await shop.startWith({ isFurther: true, aheadMs: 8 * 86_400_000 });
    await expect.poll(() => shop.rowsOf('holdfast_shop_log')).toHaveLength(1);
    expect(await shop.rowsOf('holdfast_shop__child_log')).toMatchObject(Array(3).fill({ key: waiting }));
    expect(await shop.rowsOf('holdfast_shop_families')).toMatchObject([{ key: waiting }]);
  });

  it('sagas go on after a release that renames their steps and adds a default', async () => {
    const Plan = z.object({ cents: z.int().transform((euros) => euros * 100) });
    const charge = { run: ({ input, results }) => [input, results.price] };
    const shop = await open(
      defineSaga('renew', Plan)
        .step('quote', { run: () => 7 })
        .waitFor('ok')
        .step('charge', charge),
    );
    const id = await shop.parent.start({ cents: 5 }, { key: 'k' });
    await shop.parent.wait(id, { until: 'quote' });
    await shop.stop();

    const parent = defineSaga('renew', Plan.extend({ seats: z.int().default(1) }))
      .step('price', { run: refuse, formerName: 'quote' })
      .waitFor('confirmed', { formerName: 'ok' })
      .step('charge', charge);
    const next = await shop.startWith({ transactions: { parent } });
    await next.parent.signal(id, 'confirmed', true);

    const results = await next.parent.run({ cents: 5 }, { key: 'k' });
    expect(results).toEqual({ price: 7, confirmed: true, charge: [{ cents: 500, seats: 1 }, 7] });
  });
}

function retryTests(open) {
  it.each(['child', 'grandchild'])('of a %s let others run, within the concurrency', async (level) => {
    const sent = [];
    const running = { now: 0, most: 0 };
    const mail = defineSaga('mail').step('send', {
      backoffMs: 1,
      backoffMsMax: 2,
      async run({ input }) {
        running.most = Math.max(running.most, ++running.now);
        await new Promise((resolve) => setTimeout(resolve, 10));
        running.now--;
        if (input < 3 && sent.length < 3) throw new Error('Not yet.');
        sent.push(input);
      },
    });
    const saga = level === 'child' ? mail : defineSaga('outer').child('mail', { saga: mail });
    const shop = await open(parentOf(saga, { concurrency: 2, collectFailures: true }));

    await shop.parent.run(6);
    expect(sent.toSorted()).toEqual(range(6));
    expect(running.most).toBeLessThanOrEqual(2);
  });

  it.each([true, false])('of several grandchildren let others run (inner: %s)', async (collectFailures) => {
    const sent = [];
    const running = [];
    let listsMost = 0;
    const mail = defineSaga('mail').step('send', {
      backoffMs: 20,
      backoffMsMax: 200,
      async run({ input: [list, address] }) {
        running.push(list);
        listsMost = Math.max(listsMost, new Set(running).size);
        await new Promise((resolve) => setTimeout(resolve, 5));
        running.splice(running.indexOf(list), 1);
        if (list === 0 && address < 2 && !sent.includes(1)) throw new Error('Not yet.');
        sent.push(list);
      },
    });
    const items = ({ input }) => range(3).map((address) => [input, address]);
    const list = defineSaga('list').each('mails', { saga: mail, items, collectFailures });
    const shop = await open(parentOf(list, { concurrency: 1, collectFailures: true }));

    await shop.parent.run(2);
    expect(sent.toSorted()).toEqual([0, 0, 0, 1, 1, 1]);
    expect(listsMost).toBe(1);
  });

  it('end when the parent is cancelled', async () => {
    const failing = childWith().local('check', {
      backoffMs: 60_000,
      run: () => Promise.reject(new Error('Not yet.')),
      compensate() {},
    });
    const shop = await open(parentOf(failing, { collectFailures: true }));
    const id = await shop.parent.start(3);
    await expect.poll(shop.effects).toContain('write 2');

    await shop.parent.cancel(id);
    await expect(shop.parent.wait(id)).rejects.toThrow('cancelled');
    expect((await shop.effects()).filter((what) => what.startsWith('undo'))).toHaveLength(4);
  });
}
