import { isIP } from 'node:net';
import type { Readiness } from '../contracts/shop.ts';
import type { MailSettings } from './settings.ts';

export const isThisMachine = ({ hostname }: URL): boolean =>
  ['localhost', '[::1]'].includes(hostname) || (isIP(hostname) === 4 && hostname.startsWith('127.'));

/**
 * Whether STARTTLS is required although the URL does not say so. Nodemailer would send the password in clear
 * to a server that offers none.
 */
export function needsTlsForPassword(url: string): boolean {
  const { password, searchParams } = new URL(url);
  const isDecided = searchParams.has('requireTLS') || searchParams.get('ignoreTLS') === 'true';
  return password !== '' && !isDecided && !isThisMachine(new URL(url));
}

export async function mailTransportOf({ SMTP_URL }: MailSettings): Promise<Readiness['mail']> {
  if (SMTP_URL === undefined) return 'off';

  const { parseConnectionUrl } = await import('nodemailer/lib/shared');
  const { secure, requireTLS } = parseConnectionUrl(SMTP_URL);
  if (secure || requireTLS || needsTlsForPassword(SMTP_URL)) return 'encrypted';
  return isThisMachine(new URL(SMTP_URL)) ? 'local' : 'unprotected';
}
