import { afterAll, beforeAll, beforeEach, describe, vi } from 'vitest';
import { startManagedShop } from '../../testing/managed-shop.ts';
import { booksAcceptance, chairAcceptance } from './books.ts';
import { faceAcceptance, languageAcceptance } from './face.ts';
import { guestAcceptance, waitingListAcceptance } from './guest.ts';
import { lostPhoneAcceptance } from './lost-phone.ts';
import { failedAddressAcceptance, mailAcceptance } from './mail.ts';
import { mergeAcceptance } from './merges.ts';
import { movingInAcceptance } from './moving-in.ts';
import {
  accessAcceptance,
  changeAcceptance,
  deskAcceptance,
  modeAcceptance,
  overlapAcceptance,
} from './owner.ts';
import { privateCalendarAcceptance } from './private-calendars.ts';
import { quietChangeAcceptance } from './quiet-changes.ts';
import {
  houseRuleAcceptance,
  regularAcceptance,
  seriesAcceptance,
  seriesCustomerAcceptance,
} from './regulars.ts';
import { roleAcceptance } from './roles.ts';
import { sessionAcceptance } from './session.ts';
import { strangerAcceptance } from './strangers.ts';
import { textAcceptance, textChoiceAcceptance, textProviderAcceptance } from './texts.ts';
import { transferAcceptance } from './transfer.ts';
import { familyAcceptance, phoneAcceptance, visitorLimitAcceptance } from './visitors.ts';

const suites = [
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
  lostPhoneAcceptance,
  strangerAcceptance,
  booksAcceptance,
  chairAcceptance,
  mailAcceptance,
  failedAddressAcceptance,
  transferAcceptance,
  movingInAcceptance,
  mergeAcceptance,
  quietChangeAcceptance,
  languageAcceptance,
  faceAcceptance,
  regularAcceptance,
  seriesAcceptance,
  seriesCustomerAcceptance,
  houseRuleAcceptance,
  textAcceptance,
  textChoiceAcceptance,
  textProviderAcceptance,
  privateCalendarAcceptance,
  roleAcceptance,
  modeAcceptance,
];

/**
 * Tests a managed shop through its gateway, with a real SMTP server. Each suite gets a new shop,
 * with the variables in its `env`.
 */
export function managedShopAcceptance(database): void {
  beforeAll(() => void vi.stubEnv('PASSWORD_MEMORY_KIB', '8'));
  afterAll(() => void vi.unstubAllEnvs());

  for (const suite of suites) {
    describe(suite.name, () => {
      const shop = {};
      beforeAll(async () => void Object.assign(shop, await startManagedShop(database, suite.env)));
      beforeEach(() => shop.nextDay());
      afterAll(() => shop.stop?.());

      suite(shop);
    });
  }
}
