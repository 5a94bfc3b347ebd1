import { newPostgres } from 'holdfast/database/testing/postgres';
import { it, onTestFinished } from 'vitest';
import { runShopDay } from './testing/shop-day.ts';

it('runs a day on PostgreSQL', async () => {
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  await runShopDay(database.env, { inspects: false });
}, 600_000);
