import type { ShopSettings } from '../../contracts/shop.ts';
import { senderAddressOf } from '../../mail/send.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import type { Appointment } from '../core/appointment.ts';
import { readShopUid } from '../store/shop.ts';

interface CalendarEntry extends Pick<Appointment, 'id' | 'revision' | 'startsAtMs' | 'endsAtMs'> {
  readonly sequence?: number | undefined;
  readonly summary: string;
  readonly description: string;
  readonly status: 'TENTATIVE' | 'CONFIRMED' | 'CANCELLED';
}

interface CalendarOptions {
  readonly settings: ShopSettings;
  /** The name of a feed. */
  readonly name?: string;
  /** Makes the file an invitation or its cancellation (RFC 5546). */
  readonly invitation?: { readonly method: 'REQUEST' | 'CANCEL'; readonly to: string };
}

/** Writes an iCalendar file. An entry keeps its UID and counts its revisions, so a later file updates it. */
export async function calendarFile(
  entries: readonly CalendarEntry[],
  { settings, name, invitation }: CalendarOptions,
  context: BookingContext,
): Promise<string> {
  const { ICalCalendar, ICalCalendarMethod, ICalEventStatus, ICalAttendeeStatus } = await import(
    'ical-generator'
  );
  const uid = await readShopUid(context.database);

  const events = entries.map((entry) => ({
    id: `${entry.id}-${uid}`,
    sequence: entry.sequence ?? entry.revision,
    stamp: new Date(nowMsOf(context)),
    start: new Date(entry.startsAtMs),
    end: new Date(entry.endsAtMs),
    summary: entry.summary,
    description: entry.description,
    location: settings.address || null,
    status: ICalEventStatus[entry.status],
    // Published events need an organizer too (RFC 5546, 3.2.1).
    // A parameter's value cannot hold a double quote (RFC 5545, 3.2).
    organizer: { name: settings.name.replaceAll('"', "'"), email: senderAddressOf(context.config) },
    ...(invitation && {
      attendees: [{ email: invitation.to, status: ICalAttendeeStatus.ACCEPTED, rsvp: false }],
    }),
  }));
  const method = ICalCalendarMethod[invitation?.method ?? 'PUBLISH'];
  const calendar = new ICalCalendar({
    prodId: '//Holdfast//Barbershop//EN',
    name: name ?? null,
    method,
    events,
  });
  // The last line ends like all others (RFC 5545, 3.4), which the library leaves out.
  return `${calendar}\r\n`;
}

/** The attachment of a mail. Calendars are often shared, so the entry must have no link. */
export async function invitationFile(
  entry: Omit<CalendarEntry, 'status'>,
  settings: ShopSettings,
  invitation: NonNullable<CalendarOptions['invitation']>,
  context: BookingContext,
): Promise<{ method: string; content: string }> {
  const { method } = invitation;
  const status = method === 'CANCEL' ? 'CANCELLED' : 'CONFIRMED';
  return { method, content: await calendarFile([{ ...entry, status }], { settings, invitation }, context) };
}
