import { defineApi } from 'holdfast/api';
import { defineEvent } from 'holdfast/events';
import { z } from 'zod';

const Order = z.object({ id: z.string().min(1).max(64), email: z.email(), cents: z.int().positive() });
const Receipt = z.object({ payment: z.int() });
const errors = { declined: z.object({ limit: z.int() }) };

export const Orders = defineApi('orders', {
  place: { http: 'POST /orders', input: Order, output: Receipt, errors, idempotent: true },
});
export const Payments = defineApi('payments', {
  charge: { input: Order, output: Receipt, errors, idempotencyKey: (order) => order.id },
});
export const Mail = defineApi('mail', {
  inbox: { http: 'GET /mail/:email', input: Order.pick({ email: true }), output: z.array(z.string()) },
});
export const OrderPaid = defineEvent('orders.paid', Order, (order) => order.email);
