import { isIP } from 'node:net';
import type { ServiceContext } from 'holdfast/service';
import type { Readiness } from '../contracts/shop.ts';
import type { MailSettings } from './settings.ts';

export const isThisMachine = ({ hostname }: URL): boolean =>
  ['localhost', '[::1]'].includes(hostname) || (isIP(hostname) === 4 && hostname.startsWith('127.'));

/** By Nodemailer's options. Without `requireTLS`, it sends in clear to a server that offers no STARTTLS. */
export function mailTransportOf({ SMTP_URL }: MailSettings): Readiness['mail'] {
  if (SMTP_URL === undefined) return 'off';

  const url = new URL(SMTP_URL);
  const isSet = (option: string): boolean =>
    !['', 'false', '0'].includes(url.searchParams.get(option) ?? '');
  const requiresStartTls = isSet('requireTLS') && !isSet('ignoreTLS') && !isSet('opportunisticTLS');
  if (url.protocol === 'smtps:' || requiresStartTls) return 'encrypted';
  return isThisMachine(url) ? 'local' : 'unprotected';
}

export function warnOfExposedPassword(settings: MailSettings, log: ServiceContext['log']): void {
  const hasPassword = Boolean(URL.parse(settings.SMTP_URL ?? '')?.password);
  if (hasPassword && mailTransportOf(settings) === 'unprotected')
    log.warn(
      'The password in SMTP_URL could be sent in clear. Add ?requireTLS=true to it, or use smtps://.',
    );
}
