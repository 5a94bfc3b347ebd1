import { must } from 'holdfast/std';
import type { OrderBook } from '../core/book.ts';
import { idempotencyDigestOf } from '../digest.ts';
import type { SimulatedBuyer } from './buyer.ts';
import { initialStock, type OrderSimulation } from './schedule.ts';

/** Returns the violations found at the end of a simulated run. */
export function orderSimulationViolationsOf(schedule: OrderSimulation): string[] {
  const book = must(schedule.nodes[0], 'a replica').book;
  return [
    ...schedule.broken,
    ...stockProblems(schedule, book),
    ...schedule.buyers.flatMap((buyer) => buyerProblems(buyer, schedule, book)),
    ...bookProblems(schedule),
  ];
}

/** Checks that the stock reserved at the catalog equals the quantity ordered. */
function stockProblems({ ledger }: OrderSimulation, { orders }: OrderBook): string[] {
  const left = new Map(Object.entries(initialStock));
  for (let number = 0; number < orders.length; number++) {
    const { name, quantity } = must(orders.at(number), `order ${number}`);
    left.set(name, (left.get(name) ?? 0) - quantity);
  }
  return [...left]
    .filter(([name, quantity]) => ledger.stock.get(name) !== quantity || quantity < 0)
    .map(([name, quantity]) => `${quantity} of ${name} should be left, not ${ledger.stock.get(name)}`);
}

function buyerProblems(
  { key, name, quantity, told, isFollowed }: SimulatedBuyer,
  { buyers }: OrderSimulation,
  book: OrderBook,
): string[] {
  const number = book.orderWith(idempotencyDigestOf(key));
  if (told === undefined) return [];
  if (told.kind === 'failed' && told.why === 'key-reused') {
    const sharing = buyers.filter((other) => other.key === key);
    const isReused = sharing.some((other) => other.name !== name || other.quantity !== quantity);
    return isReused ? [] : [`${key} was told that it is reused, although all its purchases are the same`];
  }
  if (told.kind !== 'accepted') {
    return number === undefined || isFollowed
      ? []
      : [`${key} was told ${told.kind}, and is order ${number}`];
  }
  if (number !== told.number) return [`${key} was told ${told.number}, and is order ${number}`];
  const order = book.orders.at(number);
  const isSame = order?.name === name && order.quantity === quantity;
  return isSame ? [] : [`${key} ordered ${quantity} ${name}: ${JSON.stringify(order)}`];
}

/** Checks that each key has at most one order, and that all replicas have the same `OrderBook`. */
function bookProblems({ nodes, buyers }: OrderSimulation): string[] {
  const [first, ...others] = nodes.map(({ book }) => book);
  const orders = must(first, 'a replica').orders.length;
  const keys = new Set(
    buyers
      .map(({ key }) => first?.orderWith(idempotencyDigestOf(key)))
      .filter((each) => each !== undefined),
  );
  const isSame = others.every((other) => textOf(other) === textOf(must(first, 'a replica')));
  return [
    ...(keys.size === orders ? [] : [`${orders} orders have ${keys.size} keys`]),
    ...(isSame ? [] : ['the replicas have different books']),
  ];
}

function textOf(book: OrderBook): string {
  const next = book.snapshot();
  let text = '';
  for (let part = next(); part !== undefined; part = next()) text += Buffer.from(part).toString('hex');
  return text;
}
