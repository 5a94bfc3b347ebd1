import { afterAll, beforeAll } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { atomicVisibilityAcceptance } from './testing/visibility.ts';

let shop: BarbershopUnderTest;
beforeAll(async () => {
  shop = await BarbershopUnderTest.startSmall({}, { booking: 2 });
});
afterAll(() => shop?.stop());

atomicVisibilityAcceptance(() => ({ shop, isLab: false }));
