import { stringify } from 'csv-stringify/sync';
import { createClient } from 'holdfast/client';
import { keyHeader } from 'holdfast/std';
import type { DemoContext } from 'holdfast/topology';
import { AuthenApi } from '../contracts/authen.ts';
import type { Shop } from '../contracts/shop.ts';
import { BookingWithTransferApi } from '../contracts/transfer.ts';
import { etlUrlPrefix } from '../contracts/warehouse.ts';
import { inventVisits } from './history.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

const services = [
  { name: 'Haircut', minutes: 30, cleanup_minutes: 0, price: 24 },
  { name: 'Skin fade', minutes: 45, cleanup_minutes: 5, price: 32 },
  { name: 'Beard trim', minutes: 30, cleanup_minutes: 0, price: 15 },
  { name: 'Hot towel shave', minutes: 45, cleanup_minutes: 15, price: 28 },
];

const ownerClientAt = (baseUrl: string, token: string) =>
  createClient(BookingWithTransferApi, { baseUrl, headers: { authorization: `Bearer ${token}` } });
type OwnerClient = ReturnType<typeof ownerClientAt>;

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
  const shop = await retryTransient(() => setUp(owner));
  await retryTransient(() => importVisits(owner, shop, barberIds));
  await retryTransient(() =>
    sendJsonRequest(addressOf('analytics'), 'POST', `${etlUrlPrefix}/run`, undefined, {
      [keyHeader]: clusterKey,
    }),
  );
  return retryTransient(newLink);
}

/** The booking rules stay at their defaults, on which clients of the demo rely. */
async function setUp(owner: OwnerClient): Promise<Shop> {
  const shop = await owner.shop();
  if (shop.is_set_up) return shop;

  for (const service of services) {
    if (!shop.services.some(({ name }) => name === service.name))
      await owner.saveService({ ...service, barber_ids: null });
  }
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
