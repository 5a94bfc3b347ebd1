import type { Selectable } from 'holdfast';
import type { ShopFace } from '../../contracts/face.ts';
import type { Mail } from '../../mail/send.ts';
import { digestOf } from '../../quotas.ts';
import { notFoundError, refusalError } from '../../responses.ts';
import type { BookingDatabaseReader } from '../appointments.ts';
import type { BookingContext, BookingHandlers } from '../context.ts';
import type { BookingTables } from '../schema.ts';
import { readSettings } from './catalog.ts';

export const faceHandlers = {
  async saveFace({ colour, ...texts }, context) {
    const { shadesOf } = await import('./shades.ts');
    await updateFace(context, { ...texts, colour: JSON.stringify(colour && shadesOf(colour)) });
  },

  legalTexts: (_, { database }) =>
    database.selectFrom('shop_face').select(['privacy', 'imprint']).executeTakeFirstOrThrow(),

  async saveLogo(_, context) {
    const bytes = Buffer.from(await context.file.bytes());
    if (imageTypeOf(bytes) === undefined) throw refusalError('not_an_image');

    const logo = bytes.toString('base64');
    await updateFace(context, { logo, logo_version: digestOf(logo) });
  },

  removeLogo: (_, context) => updateFace(context, { logo: '', logo_version: null }),

  async logo({ version }, { database, response }) {
    const stored = await database
      .selectFrom('shop_face')
      .select(['logo', 'logo_version'])
      .executeTakeFirstOrThrow();
    const body = Buffer.from(stored.logo, 'base64');
    const type = imageTypeOf(body);
    if (type === undefined) throw notFoundError('Logo');

    response.header('cache-control', version === stored.logo_version ? 'max-age=31536000' : 'no-cache');
    return { type, body };
  },
} satisfies Partial<BookingHandlers>;

export async function readFace(from: BookingDatabaseReader): Promise<ShopFace> {
  const face = await from
    .selectFrom('shop_face')
    .select(['title', 'colour', 'logo_version', 'privacy', 'imprint'])
    .executeTakeFirstOrThrow();
  return {
    title: face.title,
    colour: JSON.parse(face.colour),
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

async function updateFace(
  { database }: BookingContext,
  values: Partial<Selectable<BookingTables['shop_face']>>,
): Promise<void> {
  await database.updateTable('shop_face').set(values).execute();
}

/** An upload's type is only the client's claim, so the file's signature decides. */
function imageTypeOf(bytes: Buffer): string | undefined {
  const head = bytes.toString('latin1', 0, 12);
  if (head.startsWith('\x89PNG\r\n\x1a\n')) return 'image/png';
  if (head.startsWith('\xff\xd8\xff')) return 'image/jpeg';
  return head.startsWith('RIFF') && head.endsWith('WEBP') ? 'image/webp' : undefined;
}
