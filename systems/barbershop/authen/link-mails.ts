import { sendMail } from '../mail/send.ts';
import type { AuthenContext } from './authen.ts';
import { linkUrlOf, validLinks } from './links.ts';
import { canSendMail } from './shop.ts';

/** Mails a link, unless it has been used, replaced or has expired meanwhile. */
export async function mailLink(id: number, context: AuthenContext): Promise<void> {
  const { database, config, state, booking, log } = context;
  const link = await validLinks(database, state.nowMs()).where('id', '=', id).executeTakeFirst();
  if (link?.email == null || !(await canSendMail(context))) return;

  const { settings: shop } = await booking.shop();
  let subject = 'Confirm your email address';
  let request = 'Open this link within a day to add this address to your account:';
  if (link.kind === 'invitation') {
    subject = `Join the team of ${shop.name}`;
    request = 'Open this link within a week to create your account as a barber:';
  } else if (link.kind === 'reset') {
    subject = 'Choose a new password';
    request = 'Open this link within an hour to see your username and choose a new password:';
  }

  const paragraphs = [request, linkUrlOf(config, link), 'If you did not expect this mail, ignore it.'];
  const isSent = await sendMail(config, { id: link.token, shop, to: link.email, subject, paragraphs });
  if (!isSent) log.warn({ error: 'The mail server refused the recipient.', link: id });
}
