import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { HoldfastError } from '../../../../foundation/std/index.ts';
import type { Migrations } from '../../../../storage/database/index.ts';
import type { TestPlace } from '../../../../storage/database/testing/index.ts';
import { defineApi, implement } from '../../index.ts';
import { startServices, type TestServices } from '../../testing/services.ts';
import { defineIdempotencyHeaderTests } from './header-keys.ts';

const Charge = z.object({ id: z.string(), cents: z.number(), fault: z.boolean().optional() });
const Payments = defineApi('payments', {
  charge: {
    auth: 'optional',
    input: Charge,
    output: z.object({ nth: z.number() }),
    errors: { declined: z.object({ limit: z.number() }) },
    idempotencyKey: (charge) => charge.id,
  },
});
const migrations: Migrations<{ charges: { id: string } }> = ['CREATE TABLE charges (id TEXT)'];

const state = { limit: 100, runs: 0, isBroken: true };
const payments = (idempotencyRetentionMs?: number) =>
  implement(Payments, {
    database: { migrations },
    idempotencyRetentionMs,
    handlers: {
      async charge({ id, cents, fault }, { tx, fail }) {
        await tx.insertInto('charges').values({ id }).execute();
        if (cents > state.limit) throw fail('declined', { limit: state.limit });
        if (fault && state.isBroken) throw new HoldfastError('aborted', 'Try again.');
        return { nth: ++state.runs };
      },
    },
  });

/** Tests the guarantees of idempotency keys on the given database (SQLite or PostgreSQL). */
export function defineIdempotencyTests(database: () => Promise<TestPlace>): void {
  let shop: TestServices;
  beforeAll(async () => {
    Object.assign(state, { limit: 100, isBroken: true });
    shop = await startServices([payments(), payments()], { database });
  });
  afterAll(() => shop.stop());
  const rows = async (id: string) =>
    (await shop.database('payments').selectFrom('charges').select('id').where('id', '=', id).execute())
      .length;

  it('gives concurrent duplicates on two instances one effect and one response', async () => {
    const { charge } = shop.client(Payments);
    const responses = await Promise.all(Array.from({ length: 12 }, () => charge({ id: 'a', cents: 1 })));
    expect(new Set(responses.map(({ nth }) => nth)).size).toBe(1);
    expect(await charge({ cents: 1, id: 'a' })).toEqual(responses[0]);
    expect(await rows('a')).toBe(1);
  });

  it('refuses an idempotency key that is reused with another input or is invalid', async () => {
    const { charge } = shop.client(Payments);
    await charge({ id: 'b', cents: 1 });
    await expect(charge({ id: 'b', cents: 2 })).rejects.toMatchObject({ code: 'already_exists' });
    for (const id of ['', 'x'.repeat(256)]) {
      await expect(charge({ id, cents: 2 })).rejects.toMatchObject({ code: 'invalid_argument' });
    }
    expect(await rows('b')).toBe(1);
  });

  it('scopes idempotency keys to each user', async () => {
    const { charge } = shop.client(Payments);
    for (const id of ['ada', 'bob', 'ada']) await charge({ id: 'c', cents: 1 }, { user: { id } });
    expect(await rows('c')).toBe(2);
  });

  it('rolls back and replays a declared failure, but runs again after any other failure', async () => {
    const { charge } = shop.client(Payments);
    const declined = { reason: 'declined', data: { limit: 100 } };
    await expect(charge({ id: 'd', cents: 500 })).rejects.toMatchObject(declined);
    await expect(charge({ id: 'e', cents: 1, fault: true })).rejects.toMatchObject({ code: 'aborted' });
    Object.assign(state, { limit: 1_000, isBroken: false });
    await expect(charge({ id: 'd', cents: 500 })).rejects.toMatchObject(declined);
    await charge({ id: 'e', cents: 1, fault: true });
    expect([await rows('d'), await rows('e')]).toEqual([0, 1]);
  });

  defineIdempotencyHeaderTests(database);

  it('forgets an idempotency key after the retention period', async () => {
    await using brief = await startServices([payments(20)], { database });
    const { charge } = brief.client(Payments);
    const first = await charge({ id: 'f', cents: 1 });
    await expect.poll(() => charge({ id: 'f', cents: 1 })).not.toEqual(first);
  });
}
