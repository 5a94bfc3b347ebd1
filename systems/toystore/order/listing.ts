import { csvField } from '../csv.ts';
import type { OrderList } from './core/orders.ts';
import { limits } from './limits.ts';

/** Streams order lists as text, in parts, since there may be millions. Later orders are not included. */

/** Yields `number,name,quantity` and one line per order (RFC 4180, with LF), identically on every replica. */
export function* ordersToCsv(orders: OrderList): Generator<string> {
  const names = orders.names.map(csvField);
  yield 'number,name,quantity\n';
  const line = (number: number) =>
    `${number},${names[orders.nameAt(number)]},${orders.quantityAt(number)}\n`;
  yield* inParts(orders, 0, line);
}

/** Yields `{"orders":[...]}` with the orders from number `first` on. */
export function* ordersToJson(orders: OrderList, first: number): Generator<string> {
  const names = orders.names.map((name) => JSON.stringify(name));
  yield '{"orders":[';
  yield* inParts(orders, first, (number) => {
    const comma = number === first ? '' : ',';
    const name = names[orders.nameAt(number)];
    return `${comma}{"number":${number},"name":${name},"quantity":${orders.quantityAt(number)}}`;
  });
  yield ']}';
}

function* inParts(orders: OrderList, first: number, format: (number: number) => string): Generator<string> {
  for (let from = first; from < orders.length; from += limits.partOrders) {
    const end = Math.min(from + limits.partOrders, orders.length);
    let text = '';
    for (let number = from; number < end; number++) text += format(number);
    yield text;
  }
}
