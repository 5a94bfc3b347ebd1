import { readFile } from 'node:fs/promises';
import type { Shop } from '../contracts/shop.ts';
import type { OwnerClient } from './owner-client.ts';

const about = 'Classic cuts and hot towel shaves by the harbour. Four chairs, good coffee, and no hurry.';

const services = [
  { group: 'Hair', name: 'Haircut', description: 'Wash, cut and finish', minutes: 30, price: 24 },
  {
    group: 'Hair',
    name: 'Skin fade',
    description: 'Blended down to the skin',
    minutes: 45,
    cleanup_minutes: 5,
    price: 32,
  },
  { group: 'Beard', name: 'Beard trim', description: 'Shaped, lined and oiled', minutes: 30, price: 15 },
  {
    group: 'Beard',
    name: 'Hot towel shave',
    description: 'With a straight razor',
    minutes: 45,
    cleanup_minutes: 15,
    price: 28,
  },
];

/** In the order of the demo's barbers. */
const portraits = ['rosa', 'theo', 'amara', 'jun'];

async function pictureOf(name: string): Promise<{ file: Blob }> {
  const bytes = await readFile(new URL(`./pictures/${name}.jpg`, import.meta.url));
  return { file: new Blob([bytes], { type: 'image/jpeg' }) };
}

/** Gives the demo its services, words and pictures. The first barber has her own price for a fade. */
export async function furnishFront(
  owner: OwnerClient,
  shop: Shop,
  barberIds: readonly number[],
): Promise<void> {
  const fadeTerms = barberIds.slice(0, 1).map((id) => ({ employee_id: id, price: 38 }));
  for (const service of services) {
    if (shop.services.some(({ name }) => name === service.name)) continue;
    const barber_terms = service.name === 'Skin fade' ? fadeTerms : [];
    await owner.saveService({ cleanup_minutes: 0, ...service, barber_ids: null, barber_terms });
  }

  await owner.saveFace({ title: '', about, colour: null, privacy: '', imprint: '' });
  await owner.saveCover(undefined, await pictureOf('cover'));
  for (const [index, name] of portraits.entries()) {
    const id = barberIds[index];
    if (id !== undefined) await owner.savePortrait({ id }, await pictureOf(name));
  }
}
