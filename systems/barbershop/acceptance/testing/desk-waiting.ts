import { expect, it } from 'vitest';
import { shopSettings } from '../../testing/managed-shop.ts';
import { book, hold, joinWaitingList, newBusyBarber, walkIn } from '../../testing/steps.ts';

const offerSubject = 'A time has become free';
const endSubject = 'You are off the waiting list';
const waitingIn = async (shop) => (await shop.owner.calendar({ from: shop.date() })).waiting;

/** Fills a barber's only time with this customer's visit, and lets a guest wait for that day. */
async function fullDay(shop, email) {
  const barber = await newBusyBarber(shop);
  const visit = await barber.enter(walkIn(barber, shop.at('10:00')));
  await joinWaitingList(shop, barber, email);
  await shop.guest.confirmWaiting((await shop.mail.next(email, 'Waiting list')).access);
  await shop.runJobs();

  const [{ customer_id }] = await waitingIn(shop);
  const enter = (starts_at, more) =>
    barber.enter(
      walkIn(barber, starts_at, { customer: undefined, customer_id, outside_hours: true, ...more }),
    );
  const move = (starts_at, more) =>
    barber.move({ id: visit.id, employee_id: barber.id, starts_at, outside_hours: true, ...more });
  return { enter, move };
}

/** Tests which moves and bookings end a wait. */
export function deskWaitingAcceptance(shop): void {
  waitsAtDesk(shop);
  waitsOnline(shop);
}

function waitsAtDesk(shop): void {
  it('offers the time of a moved visit at once, and withdraws that offer after a desk booking', async () => {
    const { move, enter } = await fullDay(shop, 'd@example.com');
    await move(shop.at('15:00'), { tell_customer: false });
    await shop.runJobs();
    expect(shop.mail.unreadBy('d@example.com')).toEqual([expect.stringContaining(offerSubject)]);

    await enter(shop.at('17:00'));
    const { access } = await shop.mail.next('d@example.com', offerSubject);
    expect((await shop.mail.next('d@example.com', endSubject)).text).toContain('no longer held');
    await expect(shop.guest.accept(access)).rejects.toThrow('not found');
    expect((await shop.owner.calendar({ from: shop.date() })).visits).toHaveLength(2);
  });

  it('ends a wait by a move to that day only if the move is mailed', async () => {
    const { enter } = await fullDay(shop, 'g@example.com');
    const { id, employee_id } = await enter(shop.at('12:00', 4));
    const move = (days, tell_customer) =>
      shop.owner.move({
        id,
        employee_id,
        starts_at: shop.at('12:00', days),
        outside_hours: true,
        tell_customer,
      });

    await move(3, false);
    await move(4, false);
    expect(await waitingIn(shop)).toHaveLength(1);

    await move(3, true);
    expect(await waitingIn(shop)).toEqual([]);
    await shop.mail.next('g@example.com', endSubject);
  });

  it('ends a wait only by a booking of that person, on that day, with the awaited services', async () => {
    const { enter } = await fullDay(shop, 'e@example.com');
    await enter(shop.at('12:00', 4));
    await enter(shop.at('12:00'), { service_ids: [2] });
    await enter(shop.at('13:00'), {
      customer_id: undefined,
      customer: { name: 'Kid', email: 'e@example.com' },
    });
    expect(await waitingIn(shop)).toHaveLength(1);

    await enter(shop.at('14:00'), { service_ids: [2, 1] });
    expect(await waitingIn(shop)).toEqual([]);
  });

  it('ends a wait by a visit of a series', async () => {
    const { enter } = await fullDay(shop, 'f@example.com');
    const other = await shop.newBarber();
    const { id } = await enter(shop.at('12:00', 0), { employee_id: other.id });
    await shop.owner.move({
      id,
      employee_id: other.id,
      starts_at: shop.at('12:00', -4),
      outside_hours: true,
    });

    await other.bookSeries({ id, every_weeks: 1, count: 1 });
    expect(await waitingIn(shop)).toEqual([]);
  });
}

function waitsOnline(shop): void {
  const asWaiting = (email) => ({ guest: { name: 'W', email } });

  it("ends a wait by the guest's confirmed booking, and not by a hold or a relative's", async () => {
    const email = 'h@example.com';
    await fullDay(shop, email);
    const other = await shop.newBarber();
    await book(shop, other, '09:00', email);
    await hold(shop, other, '12:00', email, asWaiting(email));
    const { access } = await shop.mail.next(email, 'Please confirm');
    expect(await waitingIn(shop)).toHaveLength(1);

    await shop.guest.accept(access);
    expect(await waitingIn(shop)).toEqual([]);
    expect((await shop.mail.next(email, endSubject)).text).not.toContain('no longer held');
  });

  it('ends a wait by a hold that the desk confirms', async () => {
    const email = 'i@example.com';
    await fullDay(shop, email);
    const { id } = await hold(shop, await shop.newBarber(), '12:00', email, asWaiting(email));
    await shop.owner.mark({ id, action: 'confirmHold' });
    expect(await waitingIn(shop)).toEqual([]);
  });

  it('ends a wait by a request only once the barber confirms it', async () => {
    const email = 'j@example.com';
    await fullDay(shop, email);
    await shop.owner.saveSettings({ ...shopSettings, auto_confirm: false });
    const other = await shop.newBarber();
    const declined = await book(shop, other, '12:00', email, asWaiting(email));
    const confirmed = await book(shop, other, '14:00', email, asWaiting(email));

    await other.mark({ id: declined.id, action: 'decline' });
    expect(await waitingIn(shop)).toHaveLength(1);
    await other.mark({ id: confirmed.id, action: 'confirm' });
    expect(await waitingIn(shop)).toEqual([]);
  });
}
