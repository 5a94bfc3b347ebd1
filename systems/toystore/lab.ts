import { HoldfastError } from 'holdfast';
import type { Order } from './front-end/contract.ts';

/** Returns an order as lab clients expect it. They expect status 400 if there is no such order. */
export function labOrderOf(order: Order | undefined): Order {
  if (order === undefined) throw new HoldfastError('invalid_argument', 'order not found');
  return { ...order, 'Toy name': order.name, Quantity: order.quantity };
}
