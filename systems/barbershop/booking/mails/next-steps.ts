import type { Letter } from '../../mail/letter.ts';
import { pageLink } from '../../mail/settings.ts';
import { confirmationCodeOf } from '../actions/codes.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import type { Appointment } from '../core/appointment.ts';
import { hourMs } from '../core/periods.ts';
import { checkCutoff } from '../core/transitions.ts';
import type { AppointmentMailKind } from '../jobs.ts';
import { whenText, wordings } from './wordings.ts';

type LetterParts = Pick<Letter, 'shop' | 'messages'>;

/** What a mail offers its reader to do about an appointment. */
export function nextStepsOf(
  kind: AppointmentMailKind,
  appointment: Appointment | undefined,
  { shop, messages: { t } }: LetterParts,
  context: BookingContext,
): Pick<Letter, 'action' | 'code' | 'list' | 'closing'> {
  const { config } = context;
  if (!appointment?.token)
    return { action: { label: t('Book another time'), url: pageLink(config, '/book') } };

  const url = pageLink(config, `/visit/${appointment.id}`, appointment.token);
  const isPastCutoff = checkCutoff(appointment, shop.settings, nowMsOf(context)) !== undefined;
  const action = { label: isPastCutoff ? t('View appointment') : t(wordings[kind].action), url };

  if (kind === 'completed') {
    const links = [{ label: t('Stop rating mails'), url }];
    return { action, list: { heading: t('Would you rather not be asked?'), links } };
  }
  if (kind !== 'hold') return { action };

  const digits = confirmationCodeOf(appointment);
  const label = t('Enter this code on the booking page, or use the link below. Do not give it to anyone.');
  return {
    action,
    code: digits === undefined ? undefined : { label, digits },
    closing: t('If you did not expect this mail, ignore it.'),
  };
}

/** States the cut-off of an appointment that is still to come, if the shop has one. */
export function cutoffParagraphsOf(
  appointment: Appointment | undefined,
  { shop: { settings }, messages }: LetterParts,
  nowMs: number,
): string[] {
  const { t } = messages;
  const hours = settings.cutoff_hours;
  if (!hours) return [];
  if (appointment?.state === 'requested') {
    if (checkCutoff({ ...appointment, state: 'confirmed' }, settings, nowMs) !== undefined)
      return [t('This time is so soon that you cannot change or cancel it online once it is confirmed.')];
    return [
      t('You can change or cancel online until {hours, plural, one {# hour} other {# hours}} before.', {
        hours,
      }),
    ];
  }
  if (appointment?.state !== 'confirmed') return [];

  if (checkCutoff(appointment, settings, nowMs) !== undefined)
    return [t('It is too late to change this appointment online. Please call the shop.')];

  const when = whenText(appointment.startsAtMs - hours * hourMs, settings.time_zone, messages);
  return [t('You can change or cancel online until {when}.', { when })];
}
