import { afterAll, beforeAll } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { bookingAcceptance } from './testing/booking.ts';

let shop: BarbershopUnderTest;
beforeAll(async () => {
  shop = await BarbershopUnderTest.startSmall({ BOOKING_CONFIRM_S: '4' }, { booking: 2 });
});
afterAll(() => shop?.stop());

bookingAcceptance(() => ({ shop, isLab: false }));
