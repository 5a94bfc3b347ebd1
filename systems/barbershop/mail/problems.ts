import { HoldfastError } from 'holdfast';
import type { SendingOutcome } from '../contracts/mails.ts';
import type { CodedProblem } from '../contracts/problems.ts';
import { type StaffProblemCode, staffProblem } from '../contracts/staff-problems.ts';
import { limits } from '../limits.ts';

/** Why a mail was not sent. It leaves out the server's own words, which may name the recipient. */
export interface MailProblem extends CodedProblem {
  /** For how long further attempts are worthwhile. */
  readonly retryMs: number;
}

/** The fields that Nodemailer adds to an error. */
export interface SmtpError {
  readonly code?: string;
  readonly command?: string;
  readonly response?: string;
  readonly responseCode?: number;
}

/** The enhanced status codes that blame the recipient's address (RFC 3463 and RFC 7505). */
const badRecipientStatuses = ['5.1.1', '5.1.2', '5.1.3', '5.1.6', '5.1.10', '5.2.1'];
const authenticationRequired = 530;

export function mailProblemOf({ code, command, response = '', responseCode }: SmtpError): MailProblem {
  const status = /^\d{3}[ -]([45]\.\d+\.\d+)/.exec(response)?.[1];
  const lacksTls = code === 'ETLS';
  const codes = lacksTls ? 'STARTTLS' : [responseCode ?? code, status].filter(Boolean).join(' ');
  const problem = (cause: StaffProblemCode, retryMs = Number.POSITIVE_INFINITY): MailProblem => ({
    ...staffProblem(cause, codes),
    retryMs,
  });

  if (lacksTls) return problem('mail_unreachable');
  if (code === 'EAUTH' || responseCode === authenticationRequired) return problem('mail_login_refused');
  if (responseCode === undefined) return problem('mail_unreachable');
  if (responseCode < 500) return problem('mail_deferred');
  if (command === 'MAIL FROM') return problem('mail_sender_refused');
  if (badRecipientStatuses.includes(status ?? '')) return problem('mail_unknown_address', 0);
  if (command === 'RCPT TO' && status === undefined)
    return problem('mail_recipient_refused', limits.unclearRefusalRetryMs);
  return problem('mail_refused');
}

/** Fails a mail's job, so that it runs again. */
export const retryLaterError = ({ message }: CodedProblem): HoldfastError =>
  new HoldfastError('unavailable', message);

export const sendingOutcomeOf = (problem: CodedProblem | undefined): SendingOutcome =>
  problem === undefined
    ? { problem: null }
    : { problem: problem.message, problem_details: problem.details };
