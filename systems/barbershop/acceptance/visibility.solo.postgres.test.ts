import type { TestPlace } from 'holdfast/database/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { afterAll, beforeAll } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { atomicVisibilityAcceptance } from './testing/visibility.ts';

let place: TestPlace;
let shop: BarbershopUnderTest;
beforeAll(async () => {
  place = await newPostgres();
  shop = await BarbershopUnderTest.startSmall(place.env, { booking: 2 });
});
afterAll(async () => {
  await shop?.stop();
  await place?.remove();
});

atomicVisibilityAcceptance(() => ({ shop, isLab: false }));
