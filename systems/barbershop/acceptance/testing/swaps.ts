import { expect, it } from 'vitest';
import { allDayWorkingHours } from '../../testing/booking.ts';
import { joinWaitingList, walkIn } from '../../testing/steps.ts';

/** The service 1 takes 30 minutes and 10 to clean up, and the service 2 takes 20 minutes. */
export function swapAcceptance(shop): void {
  for (const suite of [swaps, refusedSwaps, racingSwaps]) suite(shop);
}

const enter = (shop, barber, time, more) => shop.owner.enter(walkIn(barber, shop.at(time), more));

const swap = (shop, one, other, more) =>
  shop.owner.swap({ id: one.id, seen: one, other: { id: other.id, seen: other }, ...more });

async function startsOf(shop, ...wanted) {
  const { visits } = await shop.owner.calendar({ from: shop.date() });
  return wanted.map(({ id }) => visits.find((visit) => visit.id === id).starts_at.slice(11, 16));
}

const barberWorking = (shop, ...ranges) =>
  shop.newBarber({
    week: Object.fromEntries(Object.keys(allDayWorkingHours.week).map((day) => [day, ranges])),
  });

function swaps(shop): void {
  it('swaps neighbours within their time, mails each once, and offers the waiting list nothing', async () => {
    const barber = await barberWorking(shop, ['10:00', '11:00']);
    const ann = await enter(shop, barber, '10:00', { customer: { name: 'Ann', email: 'ann@example.com' } });
    const bob = await enter(shop, barber, '10:40', {
      service_ids: [2],
      customer: { name: 'Bob', email: 'bob@example.com' },
    });
    for (const email of ['ann@example.com', 'bob@example.com']) await shop.mail.next(email, 'Booked');
    await joinWaitingList(shop, barber, 'waits@example.com');
    await shop.guest.confirmWaiting((await shop.mail.next('waits@example.com', 'Waiting list')).access);

    expect(await barber.previewSwap({ id: ann.id, other_id: bob.id })).toMatchObject({
      visit: { starts_at: shop.at('10:20'), ends_at: shop.at('10:50') },
      other: { starts_at: shop.at('10:00'), ends_at: shop.at('10:20') },
    });
    await swap(shop, ann, bob);
    await shop.runJobs();

    expect(await startsOf(shop, ann, bob)).toEqual(['10:20', '10:00']);
    expect(shop.mail.unreadBy('ann@example.com')).toEqual([expect.stringMatching(/^Moved.*10:20/)]);
    expect(shop.mail.unreadBy('bob@example.com')).toEqual([expect.stringMatching(/^Moved.*10:00/)]);
    expect(shop.mail.unreadBy('waits@example.com')).toEqual([]);
  });

  it('exchanges the starts of two visits around a break', async () => {
    const barber = await barberWorking(shop, ['11:00', '12:00'], ['12:15', '17:00']);
    const long = await enter(shop, barber, '11:20');
    const short = await enter(shop, barber, '12:15', { service_ids: [2] });

    await swap(shop, long, short);
    expect(await startsOf(shop, long, short)).toEqual(['12:15', '11:20']);
  });

  it('exchanges the starts and barbers of other visits, and can hold back one mail', async () => {
    const [jun, max] = [await shop.newBarber(), await shop.newBarber()];
    const cy = await enter(shop, jun, '10:00', { customer: { name: 'Cy', email: 'cy@example.com' } });
    const di = await shop.owner.enter(
      walkIn(max, shop.at('15:00', 4), {
        service_ids: [2],
        customer: { name: 'Di', email: 'di@example.com' },
      }),
    );
    for (const email of ['cy@example.com', 'di@example.com']) await shop.mail.next(email, 'Booked');

    await swap(shop, cy, di, { tell_customer: false });
    await shop.runJobs();
    expect((await shop.owner.calendar({ from: shop.date(), days: 2 })).visits).toMatchObject([
      { id: di.id, employee_id: jun.id, starts_at: cy.starts_at, price: di.price },
      { id: cy.id, employee_id: max.id, starts_at: di.starts_at, price: cy.price },
    ]);
    expect(shop.mail.unreadBy('cy@example.com')).toEqual([]);
    expect(shop.mail.unreadBy('di@example.com')).toEqual([expect.stringMatching(/^Moved/)]);
  });
}

function refusedSwaps(shop): void {
  it('moves neither visit if a booking between them has outdated the preview', async () => {
    const barber = await shop.newBarber();
    const long = await enter(shop, barber, '09:00');
    const short = await enter(shop, barber, '10:00', { service_ids: [2] });
    const { visit } = await barber.previewSwap({ id: long.id, other_id: short.id });
    await enter(shop, barber, '09:40', { service_ids: [2] });

    await expect(swap(shop, long, short, { to_starts_at: visit.starts_at })).rejects.toThrow(
      'just changed',
    );
    expect(await startsOf(shop, long, short)).toEqual(['09:00', '10:00']);
  });

  it('moves neither visit if one does not fit, or is finished', async () => {
    const barber = await shop.newBarber();
    const long = await enter(shop, barber, '09:00');
    const short = await enter(shop, barber, '14:00', { service_ids: [2] });
    await enter(shop, barber, '14:20');
    const finished = await shop.owner.enter(walkIn(barber, shop.at('09:00', 0)));
    await shop.owner.mark({ id: finished.id, action: 'noShow' });

    await expect(swap(shop, long, short)).rejects.toThrow('taken');
    await expect(swap(shop, short, long)).rejects.toThrow('taken');
    await expect(swap(shop, long, long)).rejects.toThrow('two different appointments');
    await expect(swap(shop, long, finished)).rejects.toMatchObject({ reason: 'wrong_state' });
    expect(await startsOf(shop, long, short)).toEqual(['09:00', '14:00']);
  });

  it('runs past closing time only if that is allowed', async () => {
    const barber = await barberWorking(shop, ['09:00', '12:00']);
    const long = await enter(shop, barber, '09:00');
    const short = await enter(shop, barber, '11:40', { service_ids: [2] });

    await expect(swap(shop, long, short)).rejects.toThrow('outside the working hours');
    await swap(shop, long, short, { outside_hours: true });
    expect(await startsOf(shop, long, short)).toEqual(['11:40', '09:00']);
  });
}

function racingSwaps(shop): void {
  const winnersOf = async (...requests) =>
    (await Promise.allSettled(requests)).map(({ status, reason }) => {
      if (status === 'rejected') expect(reason.httpStatus, reason.message).toBe(409);
      return status === 'fulfilled';
    });

  it('gives an online booking only the time that a racing swap has not got', async () => {
    for (let round = 0; round < 6; round++) {
      const [barber, user] = [await shop.newBarber(), await shop.newUser()];
      const long = await enter(shop, barber, '09:00');
      const short = await enter(shop, barber, '14:10', { service_ids: [2] });
      const reserve = (time) =>
        user.reserve({ service_ids: [1], employee_id: barber.id, starts_at: shop.at(time) });

      // The long visit needs the free time from 14:30 on, and 09:00 is never free.
      const [isSwapped, gotFreeTime, gotSwappedTime] = await winnersOf(
        swap(shop, long, short),
        reserve('14:30'),
        reserve('09:00'),
      );
      expect([gotFreeTime, gotSwappedTime]).toEqual([!isSwapped, false]);
      expect(await startsOf(shop, long, short)).toEqual(
        isSwapped ? ['14:10', '09:00'] : ['09:00', '14:10'],
      );
    }
  });

  it('lets one of two swaps of the same visit win', async () => {
    for (let round = 0; round < 6; round++) {
      const barber = await shop.newBarber();
      const visits = [];
      for (const time of ['09:00', '12:00', '15:00']) visits.push(await enter(shop, barber, time));
      const [first, second, third] = visits;

      const [isFirst, isThird] = await winnersOf(swap(shop, first, second), swap(shop, third, second));
      expect(isThird).toBe(!isFirst);
      expect(await startsOf(shop, ...visits)).toEqual(
        isFirst ? ['12:00', '09:00', '15:00'] : ['09:00', '15:00', '12:00'],
      );
    }
  });
}
