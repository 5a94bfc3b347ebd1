import { stringify } from 'csv-stringify/sync';
import { createClient } from 'holdfast/client';
import { keyHeader } from 'holdfast/std';
import type { DemoContext } from 'holdfast/topology';
import { AuthenApi } from '../contracts/authen.ts';
import type { Shop } from '../contracts/shop.ts';
import { etlUrlPrefix } from '../contracts/warehouse.ts';
import { furnishFront } from './front.ts';
import { inventVisits } from './history.ts';
import { type OwnerClient, ownerClientAt } from './owner-client.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

/**
 * Gives the demo an owner, services and visits. Returns a link that signs the owner in, or
 * undefined if the shop has a real owner.
 */
export async function setUpDemoShop(
  barberIds: readonly number[],
  { addressOf, clusterKey }: DemoContext,
): Promise<string | undefined> {
  if (clusterKey === undefined) return undefined;
  const baseUrl = addressOf('gateway');
  const newLink = async (): Promise<string | undefined> =>
    (
      await sendJsonRequest<{ url?: string }>(
        addressOf('authen'),
        'POST',
        '/rpc/demoOwnerLink',
        undefined,
        { [keyHeader]: clusterKey },
      )
    ).url;

  const session = await retryTransient(async () => {
    const url = await newLink();
    return url === undefined
      ? undefined
      : createClient(AuthenApi, { baseUrl }).signInByLink({ token: new URL(url).hash.slice(1) });
  });
  if (session === undefined) return undefined;

  const owner = ownerClientAt(baseUrl, session.token);
  const shop = await retryTransient(() => setUp(owner, barberIds));
  await retryTransient(() => importVisits(owner, shop, barberIds));
  await retryTransient(() =>
    sendJsonRequest(addressOf('analytics'), 'POST', `${etlUrlPrefix}/run`, undefined, {
      [keyHeader]: clusterKey,
    }),
  );
  return retryTransient(newLink);
}

/** The booking rules stay at their defaults, on which clients of the demo rely. */
async function setUp(owner: OwnerClient, barberIds: readonly number[]): Promise<Shop> {
  const shop = await owner.shop();
  if (shop.is_set_up) return shop;

  await furnishFront(owner, shop, barberIds);
  await owner.saveSettings({
    ...shop.settings,
    name: "Marchetti's",
    address: '12 Harbour Street',
    phone: '555 0100',
  });
  return owner.shop();
}

/** The visits go through booking's import, so that the calendar and all reports have the same ones. */
async function importVisits(owner: OwnerClient, shop: Shop, barberIds: readonly number[]): Promise<void> {
  const visits = inventVisits(shop, barberIds);
  if (visits.length === 0) return;

  const file = new File([stringify(visits, { header: true })], 'visits.csv');
  const { refusal } = await owner.runImport({ kind: 'appointments', file });
  if (refusal !== null) throw new Error(`Booking refused the demo's visits: ${refusal.message}`);
}
