import { userLockKey } from '../../../deletion/wire.ts';
import { digestOf } from '../../../quotas.ts';
import { notFoundError, refusalError } from '../../../responses.ts';
import type { BookingHandlers } from '../../actions/context.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { shadesOf } from '../../shades.ts';
import { isUserErased } from '../../store/deletions.ts';
import {
  coverId,
  deletePicture,
  findPicture,
  type StoredPicture,
  storePicture,
} from '../../store/pictures.ts';
import { requireRevision } from '../../store/revision.ts';
import { readLegalTexts, readLogo, updateFace } from '../../store/shop.ts';

export const faceHandlers = {
  async saveFace({ colour, about, revision, ...texts }, { tx }) {
    await requireRevision(tx, revision);
    await updateFace(tx, {
      ...texts,
      ...(about !== undefined && { about }),
      colour: JSON.stringify(colour && shadesOf(colour)),
    });
  },

  legalTexts: (_, { database }) => readLegalTexts(database),

  async saveLogo(_, { database, file }) {
    const { content, version } = pictureOf(await file.bytes());
    await updateFace(database, { logo: content, logo_version: version });
  },

  removeLogo: (_, { tx }) => updateFace(tx, { logo: '', logo_version: null }),

  async logo({ version }, { database, response }) {
    const stored = await readLogo(database);
    return download(
      'Logo',
      { content: stored.logo, version: stored.logo_version ?? '' },
      version,
      response,
    );
  },

  saveCover: async (_, { database, file }) =>
    storePicture(database, coverId, pictureOf(await file.bytes())),

  removeCover: (_, { tx }) => deletePicture(tx, coverId),

  cover: async ({ version }, { database, response }) =>
    download('Cover', await findPicture(database, coverId), version, response),

  async savePortrait({ id }, context) {
    const picture = pictureOf(await context.file.bytes());
    const { staff } = await fetchRoster(context);
    const worksHere = staff.some((member) => member.id === id && !member.has_left);

    await context.guard.write([userLockKey(id)], async (tx) => {
      if (!worksHere || (await isUserErased(tx, id))) throw notFoundError('Barber');
      await storePicture(tx, id, picture);
    });
  },

  removePortrait: ({ id }, { tx }) => deletePicture(tx, id),

  portrait: async ({ id, version }, { database, response }) =>
    download('Portrait', await findPicture(database, id), version, response),
} satisfies Partial<BookingHandlers>;

function pictureOf(upload: Uint8Array): StoredPicture {
  const bytes = Buffer.from(upload);
  if (imageTypeOf(bytes) === undefined) throw refusalError('not_an_image');

  const content = bytes.toString('base64');
  return { content, version: digestOf(content) };
}

function download(
  what: string,
  picture: StoredPicture | undefined,
  wantedVersion: string | undefined,
  response: { header(name: string, value: string): unknown },
): { type: string; body: Buffer<ArrayBuffer> } {
  const body = Buffer.from(picture?.content ?? '', 'base64');
  const type = imageTypeOf(body);
  if (type === undefined) throw notFoundError(what);

  response.header('cache-control', wantedVersion === picture?.version ? 'max-age=31536000' : 'no-cache');
  return { type, body };
}

/** An upload's type is only the client's claim, so the file's signature decides. */
function imageTypeOf(bytes: Buffer): string | undefined {
  const head = bytes.toString('latin1', 0, 12);
  if (head.startsWith('\x89PNG\r\n\x1a\n')) return 'image/png';
  if (head.startsWith('\xff\xd8\xff')) return 'image/jpeg';
  return head.startsWith('RIFF') && head.endsWith('WEBP') ? 'image/webp' : undefined;
}
