import { expect, it } from 'vitest';
import { joinWaitingList, minuteMs, newBusyBarber, walkIn } from '../../testing/steps.ts';

/** Tests how the desk's moves and bookings affect the waiting list. */
export function deskWaitingAcceptance(shop): void {
  const offerSubject = 'A time has become free';
  const waiting = async () => (await shop.owner.calendar({ from: shop.date() })).waiting;

  /** Fills a barber's only time with this customer's visit, and lets a guest wait for that day. */
  async function fullDay(email, customer = { name: 'Walk-in' }) {
    const barber = await newBusyBarber(shop);
    const visit = await barber.enter(walkIn(barber, shop.at('10:00'), { customer }));
    await joinWaitingList(shop, barber, email);
    await shop.guest.confirmWaiting((await shop.mail.next(email, 'Waiting list')).access);
    await shop.runJobs();

    const [{ customer_id }] = await waiting();
    const enter = (starts_at, more) =>
      barber.enter(
        walkIn(barber, starts_at, { customer: undefined, customer_id, outside_hours: true, ...more }),
      );
    const move = (starts_at) =>
      barber.move({ id: visit.id, employee_id: barber.id, starts_at, outside_hours: true });
    return { barber, visit, enter, move };
  }

  it.each([
    ['has no address', 'a@example.com', undefined, ['15:00']],
    ['has an address that refuses mails', 'b@example.com', 'gone@example.com', ['15:00']],
    ['is moved to a time that is over', 'c@example.com', 'past@example.com', ['09:00', 0]],
  ])('pauses the offers after the move of a customer who %s', async (_, guest, email, time) => {
    shop.mail.state.refusals.set('gone@example.com', '5.1.1 No such user');
    const { move } = await fullDay(guest, { name: 'Mo', email });
    await move(shop.at(...time));
    await shop.runJobs();
    expect(shop.mail.unreadBy(guest)).toEqual([]);

    await shop.pass(6 * minuteMs);
    await shop.mail.next(guest, offerSubject);
  });

  it('offers the time of a mailed move at once, and keeps that offer after a desk booking', async () => {
    const { move, enter } = await fullDay('d@example.com', { name: 'Mo', email: 'told@example.com' });
    await move(shop.at('15:00'));
    await shop.runJobs();
    expect(shop.mail.unreadBy('d@example.com')).toEqual([expect.stringContaining(offerSubject)]);

    await enter(shop.at('17:00'));
    const { access } = await shop.mail.next('d@example.com', offerSubject);
    await shop.guest.accept(access);
    expect(await shop.guest.visit(access)).toMatchObject({
      state: 'confirmed',
      starts_at: shop.at('10:00'),
    });
  });

  it('ends a wait only by a booking of that person, on that day, with the awaited services', async () => {
    const { enter } = await fullDay('e@example.com');
    await enter(shop.at('12:00', 4));
    await enter(shop.at('12:00'), { service_ids: [2] });
    await enter(shop.at('13:00'), {
      customer_id: undefined,
      customer: { name: 'Kid', email: 'e@example.com' },
    });
    expect(await waiting()).toHaveLength(1);

    await enter(shop.at('14:00'), { service_ids: [2, 1] });
    expect(await waiting()).toEqual([]);
  });

  it('ends a wait by a visit of a series', async () => {
    const { enter } = await fullDay('f@example.com');
    const other = await shop.newBarber();
    const { id } = await enter(shop.at('12:00', 0), { employee_id: other.id });
    await shop.owner.move({
      id,
      employee_id: other.id,
      starts_at: shop.at('12:00', -4),
      outside_hours: true,
    });

    await other.bookSeries({ id, every_weeks: 1, count: 1 });
    expect(await waiting()).toEqual([]);
  });
}
