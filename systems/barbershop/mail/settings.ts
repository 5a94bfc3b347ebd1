import { randomBytes } from 'node:crypto';
import { variable } from 'holdfast';

const urlWith = (example: string, protocols: readonly string[]) =>
  variable.custom(example, (text) =>
    protocols.includes(URL.parse(text)?.protocol ?? '') ? text : undefined,
  );

/** Reads `shop@example.com` or `Corner Cuts <shop@example.com>`. The name may be in quotes. */
export function readSender(text = ''): { name: string; address: string } | undefined {
  const [, name = '', address = text] = /^"?([^<>]*?)"?\s*<([^<>]*)>$/.exec(text.trim()) ?? [];
  return /^[^\s<>@]+@[^\s<>@]+$/.test(address) ? { name, address } : undefined;
}

/** The variables of a service that sends mails or makes links. */
export const mailVariables = {
  SMTP_URL: urlWith('smtps://user:password@host:465', ['smtp:', 'smtps:']).optional(),
  MAIL_FROM: variable
    .custom('an address such as shop@example.com', (text) => (readSender(text) ? text : undefined))
    .optional(),
  PUBLIC_URL: urlWith('an address such as https://shop.example.com', ['http:', 'https:']).optional(),
  GATEWAY_ADDRESS: variable.address().optional(),
  DEMO_MAIL_FOLDER: variable.custom('a folder', (text) => text).optional(),
};

export type MailSettings = { readonly [Name in keyof typeof mailVariables]?: string | undefined };

/** The origin of every link. It never comes from a request, whose `Host` the client chooses. */
export const publicOriginOf = ({ PUBLIC_URL, GATEWAY_ADDRESS = 'localhost:8000' }: MailSettings): string =>
  new URL(PUBLIC_URL ?? `http://${GATEWAY_ADDRESS}`).origin;

/** The token is in the fragment, which browsers do not send: it reaches no log, and a GET cannot use it. */
export const pageLink = (settings: MailSettings, path: string, token?: string): string =>
  `${publicOriginOf(settings)}/barbershop${path}${token === undefined ? '' : `#${token}`}`;

export const newLinkToken = (): string => randomBytes(24).toString('base64url');

export function mailDeliveryOf(settings: MailSettings, isDemo: boolean): 'smtp' | 'folder' | 'off' {
  if (settings.SMTP_URL !== undefined) return 'smtp';
  return isDemo && settings.DEMO_MAIL_FOLDER !== undefined ? 'folder' : 'off';
}
