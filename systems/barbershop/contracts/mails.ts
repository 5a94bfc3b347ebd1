import { z } from 'zod';
import { Id, ProblemDetailsSchema, Timestamp } from './schemas.ts';

/** It has neither the mail's body nor its link, which would let the reader act as the recipient. */
const UndeliveredMail = z.object({
  id: z.int(),
  to: z.string(),
  customer_id: z.int().optional(),
  subject: z.string(),
  problem: z.string(),
  problem_details: ProblemDetailsSchema.optional(),
  failed_at: Timestamp,
  is_retried: z.boolean(),
});
export type UndeliveredMail = z.infer<typeof UndeliveredMail>;

export const SendingOutcome = z.object({
  problem: z.string().nullable(),
  problem_details: ProblemDetailsSchema.optional(),
});
export type SendingOutcome = z.infer<typeof SendingOutcome>;

/** The owner's operations in each service that sends mails. */
export const mailOperations = {
  undeliveredMails: { http: 'GET /mails', auth: 'required', output: z.array(UndeliveredMail) },
  resendMail: {
    http: 'POST /mails/:id/resend',
    auth: 'required',
    input: z.object({ id: Id }),
    output: SendingOutcome,
    timeoutMs: 60_000,
  },
  dismissMail: { http: 'DELETE /mails/:id', auth: 'required', input: z.object({ id: Id }) },
} as const;
