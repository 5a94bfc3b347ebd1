import { expect, it } from 'vitest';
import { limits } from '../../booking/limits.ts';
import { book, minuteMs, walkIn } from '../../testing/steps.ts';

/** Tests the mails that wait while a visit changes, and the sequence numbers of calendar entries. */
export function delayedMailAcceptance(shop): void {
  const quietly = { tell_customer: false };

  /** Enters a visit and changes it while the mail server is down. Returns the subjects that arrive later. */
  async function subjectsAfterOutage(email, change) {
    const barber = await shop.newBarber();
    shop.mail.state.isDown = true;
    const { id } = await barber.enter(
      walkIn(barber, shop.at('10:00'), { customer: { name: 'Di', email } }),
    );
    await shop.runJobs();
    const move = (time, more) =>
      barber.move({ id, employee_id: barber.id, starts_at: shop.at(time), ...more });
    await change({ id, barber, move });
    await shop.runJobs();

    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);
    return shop.mail.unreadBy(email).map((subject) => subject.replace(/:.*, /, ' '));
  }

  it('sends a delayed confirmation with the times that quiet changes have left', async () => {
    const subjects = await subjectsAfterOutage('a@example.com', async ({ id, barber, move }) => {
      await move('12:00', quietly);
      await barber.amend({ id, minutes: 45 });
    });

    expect(subjects).toEqual(['Booked 12:00']);
    const { event } = await shop.mail.next('a@example.com', 'Booked');
    expect([event.start, event.end]).toEqual([shop.at('12:00'), shop.at('12:45')]);
  });

  it('sends only the newer mail after a mailed move, with the current time', async () => {
    const subjects = await subjectsAfterOutage('b@example.com', async ({ move }) => {
      await move('12:00');
      await move('14:00', quietly);
    });
    expect(subjects).toEqual(['Moved 14:00']);
  });

  it('drops a delayed confirmation after a quiet cancellation', async () => {
    const cancel = ({ id, barber }) => barber.mark({ id, action: 'cancel', ...quietly });
    expect(await subjectsAfterOutage('c@example.com', cancel)).toEqual([]);
  });

  it('keeps a quietly moved visit in the delayed mail of its series', async () => {
    await subjectsAfterOutage('d@example.com', async ({ id, barber }) => {
      await barber.bookSeries({ id, every_weeks: 1, count: 2 });
      const [last] = (await barber.calendar({ from: shop.date(17) })).visits;
      await barber.move({
        id: last.id,
        employee_id: barber.id,
        starts_at: shop.at('15:00', 17),
        ...quietly,
      });
    });

    const { events } = await shop.mail.next('d@example.com', 'Series booked');
    expect(events.map(({ start }) => start)).toEqual([shop.at('10:00', 10), shop.at('15:00', 17)]);
  });

  it("raises the sequence for each new length, and leaves the customer's moves", async () => {
    const barber = await shop.newBarber();
    const token = new URL((await barber.renewFeed({ id: barber.id })).url).searchParams.get('token');
    const sequence = async () =>
      Number(/SEQUENCE:(\d+)/.exec(await (await shop.guest.feed({ token })).text())[1]);
    const access = await book(shop, barber, '10:00', 'e@example.com');
    const first = await sequence();

    const count = limits.customerRevisionsMax;
    for (let change = 1; change <= count; change++)
      await barber.amend({ id: access.id, minutes: 30 + change });
    await barber.amend({ id: access.id, minutes: 30 + count });
    expect(await sequence()).toBe(first + count);

    await shop.guest.reschedule({ ...access, starts_at: shop.at('14:00') });
    expect(Number((await shop.mail.next('e@example.com', 'Moved')).event.sequence)).toBe(first + count + 1);
  });
}
