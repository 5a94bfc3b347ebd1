import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { TestPlace } from '../../../../storage/database/testing/index.ts';
import { defineEvent } from '../../../events/index.ts';
import { defineApi, implement } from '../../index.ts';
import { startServices, type TestServices } from '../../testing/services.ts';

const Item = z.object({ item: z.string() });
const Placed = defineEvent('orders.placed', Item);
const keyed = { input: Item, output: z.number(), idempotencyKey: 'header' } as const;
const Orders = defineApi('orders', {
  place: { ...keyed, auth: 'optional', status: [200, 201], errors: { refused: { status: 409 } } },
  reserve: keyed,
  count: keyed,
});

let runs = 0;
const orders = implement(Orders, {
  database: { migrations: ['CREATE TABLE rows (item TEXT)'] },
  uses: { orders: Orders },
  publishes: [Placed],
  handlers: {
    async place({ item }, { orders, tx, response, idempotencyKey, fail }) {
      // On SQLite this call would wait forever if the transaction were open already.
      await orders.reserve({ item: `reserved ${item}` }, { idempotencyKey });
      await tx.insertInto('rows').values({ item }).execute();
      response.header('x-run', ++runs);
      if (item === 'refused') throw fail('refused');
      void tx.publish(Placed, { item });
      response.status(201);
      response.cookie('cart', item);
      return runs;
    },
    async reserve({ item }, { tx }) {
      await tx.insertInto('rows').values({ item }).execute();
      return 0;
    },
    async count({ item }, { tx }) {
      const { length } = await tx.selectFrom('rows').selectAll().where('item', '=', item).execute();
      await tx.insertInto('rows').values({ item }).execute();
      return length;
    },
  },
});

/** Tests `idempotencyKey: 'header'` on the given database (SQLite or PostgreSQL). */
export function defineIdempotencyHeaderTests(database: () => Promise<TestPlace>): void {
  describe('with the key in a header', () => {
    let app: TestServices;
    beforeAll(async () => {
      app = await startServices([orders, orders], { database });
    });
    afterAll(() => app.stop());
    const rows = async (item: string) =>
      (await app.database('orders').selectFrom('rows').selectAll().where('item', '=', item).execute())
        .length;

    it('gives concurrent duplicates one effect, also in the service that they call first', async () => {
      const options = { user: { id: 'ada' }, idempotencyKey: 'short' };
      const place = () => app.client(Orders).place.response({ item: 'a' }, options);
      const responses = [...(await Promise.all(Array.from({ length: 6 }, place))), await place()];
      for (const { status, headers, value } of responses) {
        expect([status, headers['x-run'], value]).toEqual([201, String(value), responses[0]?.value]);
        expect(String(headers['set-cookie'])).toMatch(/^cart=a;/);
      }
      expect([await rows('a'), await rows('reserved a')]).toEqual([1, 1]);
      expect((await app.events('orders'))?.log?.head).toBe(1);
      await expect(app.client(Orders).place({ item: 'b' }, options)).rejects.toThrow('another input');
    });

    it('requires a long key from an anonymous caller, and omits the cookie from a replay', async () => {
      const { place } = app.client(Orders);
      await expect(place({ item: 'c' }, { idempotencyKey: 'short' })).rejects.toThrow('random UUID');
      const options = { idempotencyKey: randomUUID() };
      const [first, second] = [
        await place.response({ item: 'c' }, options),
        await place.response({ item: 'c' }, options),
      ];
      expect(first.headers['set-cookie']).toBeDefined();
      expect([second.value, second.headers['set-cookie']]).toEqual([first.value, undefined]);
    });

    it('rolls a declared failure back, and replays it without running the handler', async () => {
      const options = { idempotencyKey: randomUUID() };
      const before = runs;
      for (const _ of [1, 2]) {
        expect((await app.client(Orders).place.result({ item: 'refused' }, options)).error?.reason).toBe(
          'refused',
        );
      }
      expect([runs - before, await rows('refused')]).toEqual([1, 0]);
    });

    it('runs each request without a key, and serializes transactions that conflict', async () => {
      const count = async () => {
        const init = {
          method: 'POST',
          headers: { 'x-holdfast-key': app.clusterKey },
          body: '{"item":"d"}',
        };
        return (await fetch(`${app.address('orders')}/rpc/count`, init)).json();
      };
      const keyedCount = () => app.client(Orders).count({ item: 'd' });
      const counts = await Promise.all([count(), count(), keyedCount(), keyedCount()]);
      expect(counts.sort()).toEqual([0, 1, 2, 3]);
    });
  });
}
