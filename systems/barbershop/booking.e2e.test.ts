import { afterAll, beforeAll } from 'vitest';
import { Barbershop } from './testing/barbershop.ts';
import { bookingAcceptance } from './testing/booking-acceptance.ts';

let shop: Barbershop;
beforeAll(async () => {
  shop = await Barbershop.start({ BOOKING_CONFIRM_S: '4' });
}, 90_000);
afterAll(() => shop?.stop(), 30_000);

bookingAcceptance(() => ({ shop, isLab: false }));
