import { z } from 'zod';
import { bookingLimits } from './limits.ts';
import { lineOfText, notFoundErrorSpec, paragraphsOfText } from './schemas.ts';

/** What makes the pages and mails the shop's own. */
export const ShopFace = z.object({
  title: z.string(),
  colour: z
    .object({ chosen: z.string(), dark: z.string(), light: z.string() })
    .nullable()
    .describe('With its shades for light and for dark backgrounds.'),
  logo_path: z.string().nullable(),
  has_privacy: z.boolean(),
  has_imprint: z.boolean(),
});
export type ShopFace = z.infer<typeof ShopFace>;

const LegalTexts = z.object({ privacy: paragraphsOfText(40_000), imprint: paragraphsOfText(5_000) });

export const logoFile = {
  bytesMax: bookingLimits.logoBytesMax,
  types: ['image/png', 'image/jpeg', 'image/webp'],
};

export const faceOperations = {
  saveFace: {
    http: 'PUT /shop/face',
    auth: 'required',
    input: LegalTexts.extend({
      title: lineOfText(80),
      colour: z
        .string()
        .regex(/^#[\da-fA-F]{6}$/, 'must be a colour such as #12463e')
        .nullable(),
    }),
  },
  legalTexts: { http: 'GET /shop/legal', output: LegalTexts },
  saveLogo: { http: 'PUT /shop/logo', auth: 'required', upload: logoFile, timeoutMs: 30_000 },
  removeLogo: { http: 'DELETE /shop/logo', auth: 'required' },
  logo: {
    http: 'GET /shop/logo',
    input: z.object({ version: z.string().optional() }),
    download: logoFile,
    errors: notFoundErrorSpec,
  },
} as const;
