import { it } from 'vitest';
import { runMonth } from '../testing/month/month.ts';

it('runs three days of a shop behind nginx as its model predicts', async () => {
  await runMonth({
    seed: 1,
    visitors: [12, 4, 3],
    daysAhead: 1,
    outageDay: 1,
    departureDay: 2,
    restarts: { 1: 'SIGKILL' },
  });
}, 300_000);
