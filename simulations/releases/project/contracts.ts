import { defineApi, defineEvent } from 'holdfast';
import { z } from 'zod';

export const Order = z.object({ id: z.uuid(), cents: z.int().min(1).max(100_000) });
const Sale = z.object({ id: z.string(), cents: z.int() });

export const Shop = defineApi('shop', {
  buy: { http: 'POST /orders', input: Order, idempotent: true },
  list: { http: 'GET /orders', output: z.array(Order) },
});
export const Books = defineApi('books', { total: { http: 'GET /total', output: z.int() } });
export const Sold = defineEvent('shop.sold', Sale);
