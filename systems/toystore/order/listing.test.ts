import { expect, it } from 'vitest';
import { OrderTable } from './core/orders.ts';
import { limits } from './limits.ts';
import { ordersToCsv, ordersToJson } from './listing.ts';

const names = ['Tux', 'Lego, large', 'The "Game"', 'two\nlines', 'two\rlines', "O'Hara; 1", 'Ärger 🐧'];

function listOf(count: number) {
  const orders = new OrderTable();
  for (let number = 0; number < count; number++) orders.add(names[number % names.length] ?? '', number + 1);
  return orders;
}

const textOf = (parts: Iterable<string>): string => [...parts].join('');

it('writes one CSV line per order, quoting fields as RFC 4180 requires', () => {
  expect(textOf(ordersToCsv(listOf(7).list()))).toBe(
    [
      'number,name,quantity',
      '0,Tux,1',
      '1,"Lego, large",2',
      '2,"The ""Game""",3',
      '3,"two\nlines",4',
      '4,"two\rlines",5',
      "5,O'Hara; 1,6",
      '6,Ärger 🐧,7',
      '',
    ].join('\n'),
  );
});

it.each([
  ['=1+1', "'=1+1"],
  ['+1', "'+1"],
  ['-1', "'-1"],
  ['@SUM(A1)', "'@SUM(A1)"],
  ['\t=1', `"'\t=1"`],
  [' =1', "' =1"],
  ['=A("b",1)', `"'=A(""b"",1)"`],
  ["'=1", "''=1"],
  ['a;=1', '"a;=1"'],
  ['Yo-yo', 'Yo-yo'],
])('escapes a name that a spreadsheet would evaluate: %j', (name, field) => {
  const orders = new OrderTable();
  orders.add(name, 1);
  expect(textOf(ordersToCsv(orders.list()))).toBe(`number,name,quantity\n0,${field},1\n`);
});

it('streams a complete listing in chunks and excludes orders added meanwhile', () => {
  const count = 2 * limits.partOrders + 1;
  const orders = listOf(count);
  const csv = ordersToCsv(orders.list());
  const json = ordersToJson(orders.list(), 1);
  const begun = [csv.next().value, json.next().value].map(String);
  orders.add('a new toy', 1);
  const lines = (begun[0] + textOf(csv)).replaceAll(/two[\n\r]lines/g, 'two lines').split('\n');
  expect(lines.length).toBe(count + 2);
  const parsed = JSON.parse(begun[1] + textOf(json));
  expect(parsed.orders.map(({ number }: { number: number }) => number)).toEqual(
    Array.from({ length: count - 1 }, (_, index) => index + 1),
  );
  expect(parsed.orders[1]).toEqual({ number: 2, name: 'The "Game"', quantity: 3 });
});

it('writes a valid CSV and JSON listing when there are no orders', () => {
  expect(textOf(ordersToCsv(listOf(0).list()))).toBe('number,name,quantity\n');
  expect(textOf(ordersToJson(listOf(3).list(), 9))).toBe('{"orders":[]}');
});
