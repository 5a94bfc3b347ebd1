import { newPostgres } from 'holdfast/database/testing/postgres';
import { it, onTestFinished } from 'vitest';
import { runShopDay } from './testing/shop-day.ts';

// In CI, day.browser.test.ts drives these pages, and managed-*.postgres.test.ts their routes on PostgreSQL.
it('runs a day on PostgreSQL', async () => {
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  await runShopDay(database.env, { inspects: false });
}, 600_000);
