import { newPostgres } from 'holdfast/database/testing/postgres';
import { it, onTestFinished } from 'vitest';
import { runMonth } from '../testing/month/month.ts';

const plan = {
  seed: Number(process.env.SEED ?? 1),
  // The opening day has more visitors than one network address may bring.
  visitors: [39, ...Array(29).fill(9)],
  daysAhead: 4,
  outageDay: 11,
  departureDay: 17,
  restarts: { 5: 'SIGTERM', 11: 'SIGKILL', 17: 'SIGKILL', 24: 'SIGTERM' },
};

it(`runs a month of a shop on SQLite as its model predicts, with SEED=${plan.seed}`, async () => {
  await runMonth(plan);
}, 1_800_000);

it(`runs a month of a shop on PostgreSQL as its model predicts, with SEED=${plan.seed}`, async () => {
  const database = await newPostgres();
  onTestFinished(() => database.remove());
  await runMonth(plan, database.place.url);
}, 1_800_000);
