import { type Composition, MailOutbox } from '../mail/outbox.ts';
import type { AuthenContext } from './authen.ts';
import { linkUrlOf } from './links.ts';
import { canSendMail } from './shop.ts';

interface LinkMail {
  readonly id: number;
}

export const outboxOf = (context: AuthenContext): MailOutbox<LinkMail> =>
  new MailOutbox('authen_failed_mails', context, (request) => composeLinkMail(request, context));

async function composeLinkMail({ id }: LinkMail, context: AuthenContext): Promise<Composition> {
  const { database, config, state, booking } = context;
  const link = await database.selectFrom('links').selectAll().where('id', '=', id).executeTakeFirst();
  if (link?.email == null || !(await canSendMail(context))) return 'superseded';
  if (link.expires_at_ms <= state.nowMs()) return 'late';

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
  return { id: link.token, personId: link.user_id, shop, to: link.email, subject, paragraphs };
}
