import { z } from 'zod';
import { Id, Timestamp } from './schemas.ts';

/** It has neither the mail's body nor its link, which would let the reader act as the recipient. */
const UndeliveredMail = z.object({
  id: z.int(),
  to: z.string(),
  customer_id: z.int().optional(),
  subject: z.string(),
  problem: z.string(),
  failed_at: Timestamp,
  is_retried: z.boolean(),
});
export type UndeliveredMail = z.infer<typeof UndeliveredMail>;

/** The owner's operations in each service that sends mails. */
export const mailOperations = {
  undeliveredMails: { http: 'GET /mails', auth: 'required', output: z.array(UndeliveredMail) },
  resendMail: {
    http: 'POST /mails/:id/resend',
    auth: 'required',
    input: z.object({ id: Id }),
    output: z.object({ problem: z.string().nullable() }),
    timeoutMs: 60_000,
  },
  dismissMail: { http: 'DELETE /mails/:id', auth: 'required', input: z.object({ id: Id }) },
} as const;
