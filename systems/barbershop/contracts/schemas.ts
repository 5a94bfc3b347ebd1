import { z } from 'zod';
import { limits } from '../limits.ts';
import { bookingLimits } from './limits.ts';
import { reports } from './problems.ts';

// In the browser, disable zod's JIT, because the gateway's content security policy forbids `eval`.
if ('document' in globalThis) z.config({ jitless: true });

/** Reads an id. Any other text becomes 0, which no row has, so the response is "not found". */
export const parseId = (text: string): number =>
  /^[1-9]\d{0,9}$/.test(text) && Number(text) <= limits.idMax ? Number(text) : 0;

/**
 * A schema for a URL parameter. A missing parameter counts as empty, and a repeated one uses its first value.
 */
export const urlParameterSchema = <Text extends z.ZodType>(schema: Text) =>
  z.preprocess((given: string | readonly string[]) => [given].flat()[0] ?? '', schema);

export const UrlIdSchema = urlParameterSchema(z.string().transform(parseId));
export const IdParameter = z.object({ id: UrlIdSchema });

/** The query parameters of a paginated list, whose cursor is the last id of the previous page. */
export const listQuerySchema = (noun: string) =>
  z.object({ after: UrlIdSchema.refine((id) => id > 0, `after must be the id of a ${noun}.`).default(0) });

export const Timestamp = z.string().meta({ format: 'date-time' });
export const FirstAndLastNameSchema = z.object({ first_name: z.string(), last_name: z.string() });
export const MessageBody = z.object({ message: z.string() });
export const ProblemDetailsSchema = z.object({
  code: z.string(),
  values: z.array(z.union([z.string(), z.number()])),
});
export const ErrorDetailBody = z.object({ detail: z.string(), code: z.string().optional() });

export const notFoundErrorSpec = { not_found: { status: 404 } } as const;
export const statusEndpointDefinition = {
  http: 'GET /utilities/status',
  status: 202,
  output: MessageBody,
} as const;

export const Id = z.int().min(1).max(limits.idMax);
export const LinkToken = z.string().regex(/^[\w-]{1,64}$/, reports('incomplete_link'));
export const Email = z.string().trim().toLowerCase().max(254).regex(z.regexes.email, reports('bad_email'));

// Databases cannot store NUL or a lone surrogate, and a line break would end a header of a mail or calendar.
export const lineOfText = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax, reports('text_too_long', lengthMax))
    .refine((text) => !/[\p{Cc}\p{Cs}]/u.test(text), reports('control_characters'));
export const paragraphsOfText = (lengthMax: number) =>
  z
    .string()
    .trim()
    .max(lengthMax, reports('text_too_long', lengthMax))
    .refine((text) => !/(?![\t\r\n])[\p{Cc}\p{Cs}]/u.test(text), reports('control_characters'));

export const RequiredName = lineOfText(bookingLimits.nameLengthMax).min(1, reports('no_name'));
export const Phone = lineOfText(40);
export const Language = z.string().regex(/^[a-z]{2,3}$/, 'must be a language code such as de');
export const Price = z.number().min(0).max(1e8);

const hasUsualYear = (text: string): boolean => text >= '1970' && text < '3000';
export const DateText = z.iso.date(reports('bad_date')).refine(hasUsualYear, reports('unusual_year'));
export const Instant = z.iso
  .datetime({ offset: true, ...reports('bad_time') })
  .refine(hasUsualYear, reports('unusual_year'));
export const DateRange = z
  .object({ from: DateText, to: DateText })
  .refine(({ from, to }) => from <= to, 'from must not be after to');

/** For a request that replaces a whole record of the shop. */
export const OfRevision = z.object({
  revision: z
    .string()
    .max(100)
    .optional()
    .describe('From GET /shop/revision. If the shop has changed since, the request gets 409.'),
});
