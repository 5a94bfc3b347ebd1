import { it } from 'vitest';
import { runShopDay } from './testing/shop-day.ts';

it(
  'runs a day on SQLite, with every screen accessible and fitting a phone',
  () => runShopDay({}, { inspects: true }),
  600_000,
);
