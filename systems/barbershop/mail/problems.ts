import { HoldfastError } from 'holdfast';
import { limits } from '../limits.ts';

/** Why a mail was not sent. It leaves out the server's own words, which may name the recipient. */
export interface MailProblem {
  /** The cause and its remedy, for the shop's owner. */
  readonly text: string;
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
  const codes = [responseCode ?? code, status].filter(Boolean).join(' ');
  const problem = (text: string, retryMs = Number.POSITIVE_INFINITY): MailProblem => ({ text, retryMs });

  if (code === 'EAUTH' || responseCode === authenticationRequired)
    return problem(`The mail server refused the user name or password (${codes}). Check SMTP_URL.`);
  if (responseCode === undefined)
    return problem(`The mail server cannot be reached (${codes}). Check SMTP_URL and the connection.`);
  if (responseCode < 500)
    return problem(`The mail server did not take the mail for now (${codes}). It may be down or busy.`);
  if (command === 'MAIL FROM')
    return problem(`The mail server refused the sender (${codes}). Check MAIL_FROM.`);
  if (badRecipientStatuses.includes(status ?? ''))
    return problem(
      `The mail server says that this address does not exist (${codes}). Correct the address.`,
      0,
    );
  if (command === 'RCPT TO' && status === undefined)
    return problem(
      `The mail server refused this recipient (${codes}). Check the address.`,
      limits.unclearRefusalRetryMs,
    );
  return problem(
    `The mail server refused the mail (${codes}). Check your provider's sending limit, and MAIL_FROM.`,
  );
}

/** Fails a mail's job, so that it runs again. */
export const retryLaterError = ({ text }: MailProblem): HoldfastError =>
  new HoldfastError('unavailable', text);
