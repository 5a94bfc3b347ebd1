import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineSaga } from './index.ts';

it.each([{ id: 'a\0' }, { tags: ['\ud800'] }, { 'a\0': 1 }])(
  'no saga starts with the input %j',
  async (input) => {
    const run = vi.fn();
    const api = defineApi('shop', { place: { input: z.any() } });
    const sagas = { checkout: defineSaga('checkout', z.any()).step('pay', { run }) };
    const handlers = { place: (order, { sagas }) => sagas.checkout.run(order) };
    await using app = await startServices(
      [implement(api, { database: { migrations: [] }, sagas, handlers })],
      { database: newPostgres },
    );

    await expect(app.client(api).place(input)).rejects.toThrow('which the database cannot store');
    expect(run).not.toHaveBeenCalled();
  },
);
