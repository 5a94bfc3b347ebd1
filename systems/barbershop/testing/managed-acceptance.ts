import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { booksAcceptance, chairAcceptance } from './books-acceptance.ts';
import { faceAcceptance, languageAcceptance } from './face-acceptance.ts';
import { guestAcceptance, waitingListAcceptance } from './guest-acceptance.ts';
import { failedAddressAcceptance, mailAcceptance } from './mail-acceptance.ts';
import { startManagedShop } from './managed-shop.ts';
import {
  accessAcceptance,
  changeAcceptance,
  deskAcceptance,
  modeAcceptance,
  overlapAcceptance,
} from './owner-acceptance.ts';
import {
  houseRuleAcceptance,
  regularAcceptance,
  seriesAcceptance,
  seriesCustomerAcceptance,
} from './regulars-acceptance.ts';
import { roleAcceptance } from './roles-acceptance.ts';
import { sessionAcceptance } from './session-acceptance.ts';
import { transferAcceptance } from './transfer/acceptance.ts';
import { familyAcceptance, phoneAcceptance, visitorLimitAcceptance } from './visitors-acceptance.ts';

/** Tests a managed shop through its gateway, with a real SMTP server. */
export function managedShopAcceptance(database): void {
  vi.setConfig({ testTimeout: 60_000, hookTimeout: 90_000 });
  const shop = {};
  beforeAll(async () => {
    vi.stubEnv('PASSWORD_MEMORY_KIB', '8');
    Object.assign(shop, await startManagedShop(database));
  });
  beforeEach(() => shop.nextDay());
  afterAll(() => {
    vi.unstubAllEnvs();
    return shop.stop?.();
  });

  it('leads from / to the page', async () => {
    const response = await fetch(shop.gateway, { redirect: 'manual' });
    expect(response.headers.get('location')).toBe('/barbershop/');
  });
  for (const suite of [
    guestAcceptance,
    waitingListAcceptance,
    accessAcceptance,
    overlapAcceptance,
    changeAcceptance,
    deskAcceptance,
    visitorLimitAcceptance,
    familyAcceptance,
    phoneAcceptance,
    sessionAcceptance,
    booksAcceptance,
    chairAcceptance,
    mailAcceptance,
    failedAddressAcceptance,
    transferAcceptance,
    languageAcceptance,
    faceAcceptance,
    regularAcceptance,
    seriesAcceptance,
    seriesCustomerAcceptance,
    houseRuleAcceptance,
    roleAcceptance,
    modeAcceptance,
  ])
    suite(shop);
}
