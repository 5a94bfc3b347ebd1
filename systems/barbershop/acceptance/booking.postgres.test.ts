import type { TestPlace } from 'holdfast/database/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { afterAll, beforeAll } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { bookingAcceptance } from './testing/booking.ts';

let place: TestPlace;
let shop: BarbershopUnderTest;
beforeAll(async () => {
  place = await newPostgres();
  shop = await BarbershopUnderTest.startSmall({ BOOKING_CONFIRM_S: '4', ...place.env }, { booking: 2 });
});
afterAll(async () => {
  await shop?.stop();
  await place?.remove();
});

bookingAcceptance(() => ({ shop, isLab: false }));
