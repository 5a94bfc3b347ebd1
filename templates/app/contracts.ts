import { defineApi, defineEvent } from 'holdfast';
import { z } from 'zod';

const Id = z.string().refine((text) => !/[\p{Cc}\p{Cs}]/u.test(text), 'must be printable');
const Charge = z.object({ id: Id.min(1).max(64), email: z.email().max(254), cents: z.int().positive() });
export const Order = Charge.extend({ item: z.string().max(64).optional() });
const Receipt = z.object({ payment: z.int() });
const errors = { declined: z.object({ limit: z.int() }) };

export const Orders = defineApi('orders', {
  // The order's id is the key of its saga, so a repeated request gets the same response.
  place: { http: 'POST /orders', input: Order, output: Receipt, errors, idempotent: 'keyed' },
});
export const Payments = defineApi('payments', {
  charge: { input: Charge, output: Receipt, errors, idempotencyKey: (order) => order.id },
  refund: { input: Charge, idempotencyKey: (order) => order.id },
});
export const Mail = defineApi('mail', {
  inbox: { http: 'GET /mail/:email', input: Order.pick({ email: true }), output: z.array(z.string()) },
});
export const OrderPaid = defineEvent('orders.paid', Charge, (order) => order.email);
