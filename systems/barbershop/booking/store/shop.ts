import { randomUUID } from 'node:crypto';
import type { Selectable } from 'holdfast';
import type { ShopFace } from '../../contracts/face.ts';
import type { Mail } from '../../mail/send.ts';
import { textColourOn } from '../shades.ts';
import { readSettings } from './catalog.ts';
import type { BookingDatabase, BookingDatabaseReader } from './database.ts';
import { readPicturePaths } from './pictures.ts';
import type { BookingTables } from './schema.ts';

export async function ensureShopIdentity(database: BookingDatabase): Promise<void> {
  await database
    .insertInto('shop_identity')
    .values({ id: 1, uid: randomUUID() })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}

export async function readShopUid(from: BookingDatabaseReader): Promise<string> {
  return (await from.selectFrom('shop_identity').select('uid').executeTakeFirstOrThrow()).uid;
}

export const readLegalTexts = (
  from: BookingDatabaseReader,
): Promise<{ privacy: string; imprint: string }> =>
  from.selectFrom('shop_face').select(['privacy', 'imprint']).executeTakeFirstOrThrow();

export const readLogo = (
  from: BookingDatabaseReader,
): Promise<{ logo: string; logo_version: string | null }> =>
  from.selectFrom('shop_face').select(['logo', 'logo_version']).executeTakeFirstOrThrow();

export async function readFace(from: BookingDatabaseReader): Promise<ShopFace> {
  const face = await from
    .selectFrom('shop_face')
    .select(['title', 'about', 'colour', 'logo_version', 'privacy', 'imprint'])
    .executeTakeFirstOrThrow();
  const shades = JSON.parse(face.colour);
  return {
    ...(await readPicturePaths(from)),
    title: face.title,
    about: face.about,
    colour: shades && { ...shades, text: textColourOn(shades.chosen) },
    logo_path: face.logo_version && `/booking/shop/logo?version=${face.logo_version}`,
    has_privacy: face.privacy !== '',
    has_imprint: face.imprint !== '',
  };
}

/** What a mail shows of the shop. */
export const readLetterhead = async (from: BookingDatabaseReader): Promise<Mail['shop']> => ({
  settings: await readSettings(from),
  face: await readFace(from),
});

export async function updateFace(
  database: Pick<BookingDatabase, 'updateTable'>,
  values: Partial<Selectable<BookingTables['shop_face']>>,
): Promise<void> {
  await database.updateTable('shop_face').set(values).execute();
}
