export const minutes = (count) => count * 60_000;
export const period = (from, to) => ({ startsAtMs: minutes(from), endsAtMs: minutes(to) });

/** The options of a property. Its seed is fixed, so every run tries the same cases. */
export const seeded = { seed: Number(process.env.SEED ?? 1), numRuns: 200 };

/** A confirmed appointment between two minutes. */
export const visit = (from, to, more = {}) => ({
  id: 1,
  employeeId: 1,
  customerId: 7,
  ...period(from, to),
  cleanupMs: 0,
  state: 'confirmed',
  price: 20,
  currency: 'EUR',
  servicesJson: '[]',
  heldUntilMs: null,
  plannedLengthMs: null,
  plannedCleanupMs: null,
  seriesId: null,
  importKey: null,
  ...more,
});

export const barber = (id) => ({
  id,
  name: `Barber ${id}`,
  hours: { time_zone: 'UTC', slot_minutes: 30, price: 15 },
});

/** The minutes that the periods cover, counted one by one, as a model for the arithmetic. */
export function minutesIn(...periods) {
  const covered = new Set();
  for (const { startsAtMs, endsAtMs } of periods) {
    for (let atMs = startsAtMs; atMs < endsAtMs; atMs += minutes(1)) covered.add(atMs);
  }
  return covered;
}
