import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { HoldfastError } from 'holdfast';
import { must } from 'holdfast/std';
import type { SendMailOptions } from 'nodemailer';
import { limits } from '../limits.ts';
import { digestOf } from '../quotas.ts';
import { refusalError } from '../responses.ts';
import { type Letter, letterAsHtml, letterAsText } from './letter.ts';
import { type MailProblem, mailProblemOf, type SmtpError } from './problems.ts';
import { needsTlsForPassword } from './security.ts';
import { type MailSettings, publicOriginOf, readSender } from './settings.ts';

export interface Mail extends Letter {
  /** The same for every attempt, so that a mailbox can drop a repetition. */
  readonly id: string;
  readonly to: string;
  readonly calendar?: { readonly method: string; readonly content: string } | undefined;
}

/** A mail job outlasts any outage of the mail server. Its handler ends it once the mail is out of date. */
export const mailJobOptions = {
  attemptsMax: Number.POSITIVE_INFINITY,
  backoffMsMax: 120_000,
  instanceConcurrency: 2,
  timeoutMs: 120_000,
};

export const senderAddressOf = (settings: MailSettings): string =>
  readSender(settings.MAIL_FROM)?.address ?? `no-reply@${new URL(publicOriginOf(settings)).hostname}`;

/** A phone shows the subject without opening the mail. A failed mail is stored with the subject alone. */
const subjectWithCodeOf = ({ subject, code, messages: { t } }: Mail): string =>
  code === undefined ? subject : `${subject} - ${t('Code {digits}', { digits: code.digits })}`;

/** A mail for a program, which would take a greeting or an HTML part for content. */
interface PlainMail extends Pick<Mail, 'id' | 'to' | 'subject'> {
  readonly senderName: string;
  readonly text: string;
}

const envelopeOf = (settings: MailSettings, { id, to }: Pick<Mail, 'id' | 'to'>, senderName: string) => ({
  messageId: `<${digestOf(id)}@${new URL(publicOriginOf(settings)).hostname}>`,
  from: { name: readSender(settings.MAIL_FROM)?.name || senderName, address: senderAddressOf(settings) },
  to: { name: '', address: to },
});

/** Sends a mail, or writes it to the demo's folder. Resolves to the problem, if any. */
export async function sendMail(settings: MailSettings, mail: Mail): Promise<MailProblem | undefined> {
  const message = {
    ...envelopeOf(settings, mail, mail.shop.settings.name),
    subject: subjectWithCodeOf(mail),
    text: letterAsText(mail, settings),
    html: letterAsHtml(mail, settings),
    ...(mail.calendar && { icalEvent: { ...mail.calendar, filename: 'appointment.ics' } }),
  };

  const { SMTP_URL: url, DEMO_MAIL_FOLDER: folder = '' } = settings;
  if (url !== undefined) return sendBySmtp(url, message);

  const { createTransport } = await import('nodemailer');
  const id = digestOf(mail.id);
  const written = await createTransport({ streamTransport: true }).sendMail(message);
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, `mail-${id}.eml`), written.message);
  // The encoding of a mail breaks its link across lines.
  await writeFile(
    join(folder, `mail-${id}.txt`),
    `To: ${mail.to}\nSubject: ${message.subject}\n\n${message.text}\n`,
  );
  return undefined;
}

/** It needs `SMTP_URL`. Resolves to the problem, if any. */
export function sendPlainMail(settings: MailSettings, mail: PlainMail): Promise<MailProblem | undefined> {
  const message = {
    ...envelopeOf(settings, mail, mail.senderName),
    subject: mail.subject,
    text: mail.text,
  };
  return sendBySmtp(must(settings.SMTP_URL, 'SMTP_URL'), message);
}

async function sendBySmtp(url: string, message: SendMailOptions): Promise<MailProblem | undefined> {
  const { createTransport } = await import('nodemailer');
  try {
    const timeoutMs = limits.smtpTimeoutMs;
    await createTransport({
      url,
      ...(needsTlsForPassword(url) && { requireTLS: true }),
      connectionTimeout: timeoutMs,
      greetingTimeout: timeoutMs,
      socketTimeout: 3 * timeoutMs,
    }).sendMail(message);
    return undefined;
  } catch (error) {
    return mailProblemOf(error as SmtpError);
  }
}

export const mailIsOffError = (): HoldfastError => refusalError('mail_off');
