import { expect, it } from 'vitest';
import { Schedule } from './testing/schedule.ts';
import { problemsOf } from './testing/verdict.ts';

it('no order is lost, duplicated or altered in 2000 random schedules', { timeout: 3_600_000 }, () => {
  for (let seed = 10_001; seed <= 12_000; seed++) {
    const schedule = new Schedule(seed);
    schedule.run();
    expect(problemsOf(schedule), `seed ${seed}`).toEqual([]);
  }
});
