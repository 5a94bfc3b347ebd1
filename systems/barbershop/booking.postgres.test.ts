import type { TestPlace } from 'holdfast/database/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { afterAll, beforeAll } from 'vitest';
import { Barbershop } from './testing/barbershop.ts';
import { bookingAcceptance } from './testing/booking-acceptance.ts';

let place: TestPlace;
let shop: Barbershop;
beforeAll(async () => {
  place = await newPostgres();
  shop = await Barbershop.start({ BOOKING_CONFIRM_S: '4', ...place.env });
}, 90_000);
afterAll(async () => {
  await shop?.stop();
  await place?.remove();
}, 30_000);

bookingAcceptance(() => ({ shop, isLab: false }));
