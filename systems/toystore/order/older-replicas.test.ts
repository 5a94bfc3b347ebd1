import { expect, it } from 'vitest';
import { readsPricesHeader } from '../wire.ts';
import { withholdPricesFromOlderReplicas } from './older-replicas.ts';

const pings = {
  current: { status: 200, headers: { [readsPricesHeader]: 'true' } },
  older: { status: 200, headers: {} },
  down: undefined,
};
const books = {
  new: { hasPrices: false, orders: { length: 0 } },
  upgraded: { hasPrices: false, orders: { length: 3 } },
  priced: { hasPrices: true, orders: { length: 3 } },
};

it.each([
  ['new', 'current', 5],
  ['new', 'down', 5],
  ['new', 'older', undefined],
  ['upgraded', 'current', 5],
  ['upgraded', 'down', undefined],
  ['upgraded', 'older', undefined],
  ['priced', 'down', 5],
])(
  'a store that is %s, with one replica that is %s, records the price %s',
  async (store, replica, price) => {
    const catalog = { take: (_request, done) => done({ kind: 'taken', price: 5 }) };
    const peers = { ids: [1, 2], get: async (id) => pings[id === 1 ? replica : 'current'] };
    const client = withholdPricesFromOlderReplicas(catalog, books[store], peers);

    expect(await new Promise((resolve) => client.take({}, resolve))).toEqual({ kind: 'taken', price });
  },
);
