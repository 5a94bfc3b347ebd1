import { z } from 'zod';
import { bookingLimits } from './limits.ts';
import { Id, lineOfText, notFoundErrorSpec, OfRevision, paragraphsOfText } from './schemas.ts';

/** What makes the pages and mails the shop's own. */
export const ShopFace = z.object({
  title: z.string(),
  about: z.string(),
  colour: z
    .object({ chosen: z.string(), text: z.string(), dark: z.string(), light: z.string() })
    .nullable()
    .describe('With the colour of text on it, and its shades for light and dark backgrounds.'),
  logo_path: z.string().nullable(),
  cover_path: z.string().nullable(),
  portraits: z.array(z.object({ employee_id: z.int(), path: z.string() })),
  has_privacy: z.boolean(),
  has_imprint: z.boolean(),
});
export type ShopFace = z.infer<typeof ShopFace>;

const LegalTexts = z.object({ privacy: paragraphsOfText(40_000), imprint: paragraphsOfText(5_000) });

const types = ['image/png', 'image/jpeg', 'image/webp'];
const logoFile = { bytesMax: bookingLimits.logoBytesMax, types };
const coverFile = { bytesMax: bookingLimits.coverBytesMax, types };
const portraitFile = { bytesMax: bookingLimits.portraitBytesMax, types };

const OfBarber = z.object({ id: Id });
const OfVersion = z.object({ version: z.string().optional() });
const upload = { auth: 'required', timeoutMs: 30_000 } as const;
const download = { input: OfVersion, errors: notFoundErrorSpec } as const;

export const faceOperations = {
  saveFace: {
    http: 'PUT /shop/face',
    idempotencyKey: 'header',
    auth: 'required',
    input: LegalTexts.extend({
      ...OfRevision.shape,
      title: lineOfText(80),
      about: paragraphsOfText(bookingLimits.aboutLengthMax)
        .optional()
        .describe('If absent, it is unchanged.'),
      colour: z
        .string()
        .regex(/^#[\da-fA-F]{6}$/, 'must be a colour such as #12463e')
        .nullable(),
    }),
  },
  legalTexts: { http: 'GET /shop/legal', output: LegalTexts },

  saveLogo: { http: 'PUT /shop/logo', ...upload, upload: logoFile },
  removeLogo: { http: 'DELETE /shop/logo', idempotencyKey: 'header', auth: 'required' },
  logo: { http: 'GET /shop/logo', ...download, download: logoFile },

  saveCover: { http: 'PUT /shop/cover', ...upload, upload: coverFile },
  removeCover: { http: 'DELETE /shop/cover', idempotencyKey: 'header', auth: 'required' },
  cover: { http: 'GET /shop/cover', ...download, download: coverFile },

  savePortrait: {
    http: 'PUT /barbers/:id/portrait',
    ...upload,
    input: OfBarber,
    upload: portraitFile,
    errors: notFoundErrorSpec,
  },
  removePortrait: {
    http: 'DELETE /barbers/:id/portrait',
    idempotencyKey: 'header',
    auth: 'required',
    input: OfBarber,
  },
  portrait: {
    http: 'GET /barbers/:id/portrait',
    ...download,
    input: OfVersion.extend(OfBarber.shape),
    download: portraitFile,
  },
} as const;
