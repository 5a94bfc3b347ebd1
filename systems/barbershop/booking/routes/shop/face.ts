import { digestOf } from '../../../quotas.ts';
import { notFoundError, refusalError } from '../../../responses.ts';
import type { BookingHandlers } from '../../actions/context.ts';
import { readLegalTexts, readLogo, updateFace } from '../../store/shop.ts';

export const faceHandlers = {
  async saveFace({ colour, ...texts }, context) {
    const { shadesOf } = await import('./shades.ts');
    await updateFace(context.database, { ...texts, colour: JSON.stringify(colour && shadesOf(colour)) });
  },

  legalTexts: (_, { database }) => readLegalTexts(database),

  async saveLogo(_, context) {
    const bytes = Buffer.from(await context.file.bytes());
    if (imageTypeOf(bytes) === undefined) throw refusalError('not_an_image');

    const logo = bytes.toString('base64');
    await updateFace(context.database, { logo, logo_version: digestOf(logo) });
  },

  removeLogo: (_, context) => updateFace(context.database, { logo: '', logo_version: null }),

  async logo({ version }, { database, response }) {
    const stored = await readLogo(database);
    const body = Buffer.from(stored.logo, 'base64');
    const type = imageTypeOf(body);
    if (type === undefined) throw notFoundError('Logo');

    response.header('cache-control', version === stored.logo_version ? 'max-age=31536000' : 'no-cache');
    return { type, body };
  },
} satisfies Partial<BookingHandlers>;

/** An upload's type is only the client's claim, so the file's signature decides. */
function imageTypeOf(bytes: Buffer): string | undefined {
  const head = bytes.toString('latin1', 0, 12);
  if (head.startsWith('\x89PNG\r\n\x1a\n')) return 'image/png';
  if (head.startsWith('\xff\xd8\xff')) return 'image/jpeg';
  return head.startsWith('RIFF') && head.endsWith('WEBP') ? 'image/webp' : undefined;
}
