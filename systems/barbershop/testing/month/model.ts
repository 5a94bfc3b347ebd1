import { DateTime } from 'luxon';

export const zone = 'Europe/Berlin';
export const services = [
  { id: 1, name: 'Cut', minutes: 30, price: 24.5 },
  { id: 2, name: 'Colour', minutes: 50, price: 60 },
];
/** What the master barber takes for a cut. */
export const masterTerms = { minutes: 45, price: 31 };
export const priceOf = (service, barber) =>
  (barber.isMaster && service.id === 1 ? masterTerms : service).price;

const hours = [9, 10, 11, 12, 13, 14, 15, 16];

/** Summer time begins on day 2. */
export const timeOf = (day, hour) =>
  DateTime.fromISO('2097-03-29', { zone, locale: 'en' }).plus({ days: day }).set({ hour });

/** What the shop must know and must have said. It shares no code with the shop. */
export class ShopModel {
  visits = [];
  /** The recipient and the subject of every mail. */
  mails = [];

  /** Every visit begins on the hour, and is over within it. */
  freePlaces(barbers, days) {
    const places = barbers.flatMap((barber) =>
      days.flatMap((day) =>
        hours.filter((hour) => hour !== barber.busyHour).map((hour) => ({ barber, day, hour })),
      ),
    );
    const booked = this.confirmed();
    return places.filter(
      ({ barber, day, hour }) =>
        !booked.some((each) => each.barber === barber && each.day === day && each.hour === hour),
    );
  }

  confirmed() {
    return this.visits.filter(({ state }) => state === 'confirmed');
  }

  tell({ email, isDeleted, isMuted }, subject, visit = undefined) {
    const when = visit && timeOf(visit.day, visit.hour).toFormat('cccc d LLLL yyyy, HH:mm');
    if (email && !isDeleted && !isMuted) this.mails.push(`${email} ${subject}${when ? `: ${when}` : ''}`);
  }

  /** A mobile number gets two texts a day at most. A text has no subject. */
  remind(visit) {
    const { family, day } = visit;
    this.tell(family, 'Reminder', visit);
    if (!family.phone?.startsWith('015') || family.wantsNoTexts) return;

    family.textDays = [...(family.textDays ?? []), day];
    if (family.textDays.filter((each) => each === day).length <= 2)
      this.tell({ email: `49${family.phone.replace(/^0| /g, '')}@sms.example` }, '');
  }

  book(visit) {
    this.visits.push({ ...visit, state: 'confirmed' });
    this.tell(visit.family, 'Booked', visit);
    this.tell(visit.barber, 'New booking', visit);
  }

  move(visit, place) {
    const hasNewBarber = place.barber !== visit.barber;
    if (hasNewBarber) this.tell(visit.barber, 'Booking moved to another barber', visit);
    const keepsStart = place.day === visit.day && place.hour === visit.hour;
    Object.assign(visit, place);
    this.tell(visit.family, keepsStart ? 'Changed' : 'Moved', visit);
    this.tell(visit.barber, hasNewBarber ? 'New booking' : 'Booking changed', visit);
  }

  cancel(visit) {
    visit.state = 'cancelled';
    this.tell(visit.family, 'Cancelled', visit);
    this.tell(visit.barber, 'Booking cancelled', visit);
  }

  finish(visit, state) {
    visit.state = state;
    if (state === 'completed' && !visit.family.hasOptedOut)
      this.tell(visit.family, 'Thank you for your visit', visit);
  }

  calendar() {
    return this.visits.map(({ id, barber, family, name, day, hour, price, state }) => ({
      id,
      barber: barber.isDeleted ? `Former barber ${barber.id}` : barber.name,
      customer: family.isDeleted ? 'Deleted customer' : name,
      starts_at: timeOf(day, hour).toUTC().toISO(),
      price,
      state,
    }));
  }

  revenue(barberId = undefined) {
    return this.visits
      .filter(({ state, barber }) => state === 'completed' && barber.id === (barberId ?? barber.id))
      .reduce((sum, { price }) => sum + price, 0);
  }
}
