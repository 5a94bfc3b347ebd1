import { afterAll, beforeAll, beforeEach, describe, vi } from 'vitest';
import { startManagedShop } from '../../testing/managed-shop.ts';
import { migratedDatabasesOn } from '../../testing/migrated-databases.ts';
import { booksAcceptance, chairAcceptance, lockedBooksAcceptance } from './books.ts';
import { delayedMailAcceptance } from './delayed-mails.ts';
import { deskWaitingAcceptance } from './desk-waiting.ts';
import { faceAcceptance, languageAcceptance } from './face.ts';
import { guestAcceptance, waitingListAcceptance } from './guest.ts';
import { lostPhoneAcceptance } from './lost-phone.ts';
import { failedAddressAcceptance, mailAcceptance } from './mail.ts';
import { mergeAcceptance } from './merges.ts';
import { movingInAcceptance } from './moving-in.ts';
import { newAddressAcceptance } from './new-address.ts';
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
import { swapAcceptance } from './swaps.ts';
import {
  fixedTextAddressAcceptance,
  textAcceptance,
  textChoiceAcceptance,
  textProviderAcceptance,
} from './texts.ts';
import { transferAcceptance } from './transfer.ts';
import { familyAcceptance, phoneAcceptance, visitorLimitAcceptance } from './visitors.ts';

/** Each part has a test file for each database, so that no file holds a worker for long. */
const suitesByPart = {
  desk: [
    guestAcceptance,
    waitingListAcceptance,
    swapAcceptance,
    deskWaitingAcceptance,
    accessAcceptance,
    overlapAcceptance,
    changeAcceptance,
    deskAcceptance,
    roleAcceptance,
    modeAcceptance,
  ],
  people: [
    visitorLimitAcceptance,
    familyAcceptance,
    newAddressAcceptance,
    phoneAcceptance,
    sessionAcceptance,
    lostPhoneAcceptance,
    strangerAcceptance,
    languageAcceptance,
    faceAcceptance,
  ],
  records: [
    booksAcceptance,
    lockedBooksAcceptance,
    chairAcceptance,
    transferAcceptance,
    movingInAcceptance,
    mergeAcceptance,
    regularAcceptance,
    seriesAcceptance,
    seriesCustomerAcceptance,
  ],
  messages: [
    mailAcceptance,
    failedAddressAcceptance,
    quietChangeAcceptance,
    delayedMailAcceptance,
    houseRuleAcceptance,
    textAcceptance,
    textChoiceAcceptance,
    textProviderAcceptance,
    fixedTextAddressAcceptance,
    privateCalendarAcceptance,
  ],
};

/**
 * Tests a managed shop through its gateway, with a real SMTP server. Each suite gets a new shop,
 * with the variables in its `env`.
 */
export function managedShopAcceptance(part: keyof typeof suitesByPart, engine): void {
  beforeAll(() => void vi.stubEnv('PASSWORD_MEMORY_KIB', '8'));
  afterAll(() => void vi.unstubAllEnvs());
  const database = migratedDatabasesOn(engine);

  for (const suite of suitesByPart[part]) {
    describe(suite.name, () => {
      const shop = {};
      beforeAll(async () => void Object.assign(shop, await startManagedShop(database, suite.env)));
      beforeEach(() => shop.nextDay());
      afterAll(() => shop.stop?.());

      suite(shop);
    });
  }
}
