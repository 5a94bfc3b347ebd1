export const orderBenchClientCounts = [5, 32, 256] as const;
export const orderBenchRoundCount = 3;
export const orderBenchRunSeconds = 4;

export const productReadConnections = 64;
export const productReadRoundCount = 5;
export const productReadBenchSeconds = 3;

export const failoverBenchRoundCount = 50;

/** Enough stock that no toy sells out during the measurement. */
const pieces = 100_000_000;
const names = [
  'Tux',
  'Uno',
  'Clue',
  'Lego',
  'Chess',
  'Barbie',
  'Bubbles',
  'Frisbee',
  'Twister',
  'Elephant',
];
export const initialToyStock = Object.fromEntries(names.map((name) => [name, pieces]));
/** The product as the catalog returns it. */
export const expectedCatalogProduct = { name: 'Tux', price: 15.99, quantity: pieces };
