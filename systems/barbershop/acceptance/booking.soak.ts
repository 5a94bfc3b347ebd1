import { expect, it, onTestFinished } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { bookingTimeAt, createBookingTestClient } from '../testing/booking.ts';
import type { TestUser } from '../testing/stage.ts';

it('of 200 customers who book one slot at once, exactly one succeeds', async () => {
  const shop = await BarbershopUnderTest.start();
  onTestFinished(() => shop.stop(), 30_000);
  const { newBarber, newUser, book } = createBookingTestClient(() => ({ shop, isLab: false }));
  const barber = await newBarber();
  const customers: TestUser[] = [];
  while (customers.length < 200) customers.push(...(await Promise.all([newUser(), newUser()])));
  for (const hour of [9, 10, 11]) {
    const responses = await Promise.all(customers.map((each) => book(each, barber, bookingTimeAt(hour))));
    expect(responses.map(({ status }) => status).sort()).toEqual([201, ...Array(199).fill(409)]);
  }
}, 300_000);
