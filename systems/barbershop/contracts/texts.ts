import { z } from 'zod';
import { SendingOutcome } from './mails.ts';
import { Id, LinkToken, notFoundErrorSpec, Phone, ProblemDetailsSchema, Timestamp } from './schemas.ts';

const DailyMax = z.int().min(0).max(10_000);

const UnsentText = z.object({
  id: z.int(),
  customer_id: z.int(),
  customer: z.string(),
  starts_at: Timestamp.describe('Of the visit.'),
  problem: z.string(),
  problem_details: ProblemDetailsSchema,
  is_retried: z.boolean(),
});
export type UnsentText = z.infer<typeof UnsentText>;

const TextOverview = SendingOutcome.extend({
  is_set_up: z.boolean().describe('Whether SMS_ADDRESS is set. `problem` says why no text can be sent.'),
  daily_max: DailyMax,
  sent_this_month: z.int(),
  unsent: z.array(UnsentText),
});
export type TextOverview = z.infer<typeof TextOverview>;

const TextChoice = z.object({
  is_on: z.boolean(),
  is_offered: z.boolean().describe("False unless the shop can send texts to this customer's number."),
});
export type TextChoice = z.infer<typeof TextChoice>;

const OfVisit = z.object({ id: Id, token: LinkToken.optional() });
const OfCustomer = z.object({ id: z.int32() });
const own = { auth: 'optional', errors: notFoundErrorSpec } as const;
const desk = { auth: 'required', errors: notFoundErrorSpec } as const;

/** The operations of reminders by text message. */
export const textOperations = {
  texts: { http: 'GET /texts', auth: 'required', output: TextOverview },
  saveTextLimit: {
    http: 'PUT /texts/limit',
    idempotencyKey: 'header',
    auth: 'required',
    input: z.object({ daily_max: DailyMax }),
  },
  testText: {
    http: 'POST /shop/test-text',
    auth: 'required',
    input: z.object({ phone: Phone }),
    output: SendingOutcome,
    timeoutMs: 60_000,
  },

  ownTexts: {
    http: 'POST /visits/:id/texts/read',
    ...own,
    idempotent: true,
    input: OfVisit,
    output: TextChoice,
  },
  setOwnTexts: { http: 'POST /visits/:id/texts', ...own, input: OfVisit.extend({ is_on: z.boolean() }) },
  customerTexts: { http: 'GET /desk/customers/:id/texts', ...desk, input: OfCustomer, output: TextChoice },
  setCustomerTexts: {
    http: 'PUT /desk/customers/:id/texts',
    idempotencyKey: 'header',
    ...desk,
    input: OfCustomer.extend({ is_on: z.boolean() }),
  },
} as const;
