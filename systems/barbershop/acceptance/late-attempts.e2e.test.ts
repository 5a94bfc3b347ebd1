import { afterAll, beforeAll, expect, it } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { allDayWorkingHours } from '../testing/booking.ts';
import { signUpAndSignIn } from '../testing/stage.ts';

let shop: BarbershopUnderTest;
beforeAll(async () => {
  shop = await BarbershopUnderTest.startSmall({}, { booking: 2 });
});
afterAll(() => shop?.stop());

it('keeps the latest hours when a paused instance gets to the attempts that it held', async () => {
  const { id, headers } = await signUpAndSignIn({ shop, isLab: false }, 'ben', { user_type: 'employee' });
  const save = (slot_minutes) =>
    shop.ask('PUT', '/booking/hours', { ...allDayWorkingHours, slot_minutes }, headers);
  const saved = async () =>
    (await shop.ask('GET', `/booking/hours?employee_id=${id}`, undefined, headers)).body.slot_minutes;
  // Each instance has then seen the barber, and is connected to the gateway.
  for (let write = 0; write < 6; write++) await save(10);

  await shop.run('pause', 'booking-1');
  const statuses = [];
  for (const minutes of [15, 20, 30, 60]) statuses.push((await save(minutes)).status);
  await shop.run('resume', 'booking-1');
  // The instance finishes the requests that it holds before it stops.
  await shop.run('restart', 'booking-1');

  expect(statuses).toEqual([200, 200, 200, 200]);
  expect(await saved()).toBe(60);
});
