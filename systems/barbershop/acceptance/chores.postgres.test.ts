import { describe, expect, it } from 'vitest';
import { limits } from '../booking/limits.ts';
import { databases, queryBooking } from '../testing/databases.ts';
import { shopSettings } from '../testing/managed-shop.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { completed, dayMs, walkIn } from '../testing/steps.ts';

const as = (email, name = 'Pat') => ({ customer: { name, email } });

/** Mails are composed in order, so earlier ones have been decided on once a later one has arrived. */
async function ratingMailsTo(shop, ...emails) {
  await shop.owner.enter(walkIn(await shop.newBarber(), shop.at('23:00'), as('later@example.com')));
  await shop.mail.next('later@example.com', 'Booked');
  return emails.flatMap(shop.mail.unreadBy).filter((subject) => subject.startsWith('Thank you'));
}

/** How many days before each visit its reminder is due. */
async function reminderLeadDaysOf(shop, visits): Promise<number[]> {
  const jobs = await queryBooking(shop, "SELECT key, due FROM holdfast_jobs WHERE name = 'remind'");
  const dueMsById = new Map(jobs.map(({ key, due }) => [Number(key), Number(due)]));
  return visits.map((visit) => (Date.parse(visit.starts_at) - dueMsById.get(visit.id)) / dayMs);
}

describe.each(databases)('chores on %s', (_, newDatabase) => {
  const shop = smallShopOn(newDatabase);

  it('completes the unmarked visits of earlier days, and mails only about recent ones', async () => {
    const { owner } = shop;
    const barber = await shop.newBarber();
    const other = await shop.newBarber();
    const enter = (who, at, more) => owner.enter(walkIn(who, at, { outside_hours: true, ...more }));
    await enter(barber, shop.at('10:00', -4), as('old@example.com'));
    await enter(other, shop.at('17:00', -1), as('recent@example.com'));
    await enter(barber, shop.at('09:00', 0));
    await owner.mark({ id: (await enter(barber, shop.at('10:00', -2))).id, action: 'noShow' });

    expect(await owner.unmarked()).toEqual({
      count: 2,
      first_starts_at: shop.at('10:00', -4),
      until: shop.at('00:00', 0),
    });
    expect(await barber.completeUnmarked(await barber.unmarked())).toEqual({ completed: 1, remaining: 0 });
    expect(await owner.completeUnmarked({ until: shop.at('00:00', 9) })).toEqual({
      completed: 1,
      remaining: 0,
    });

    const { total } = await owner.report({ from: shop.date(-5), to: shop.date(0) });
    expect(total).toMatchObject({ completed: 2, no_shows: 1, revenue: [{ amount: 40 }] });
    await shop.mail.next('recent@example.com', 'Thank you');
    expect(await ratingMailsTo(shop, 'old@example.com')).toEqual([]);
  });

  it('sends no rating mail while the owner has turned them off', async () => {
    await shop.owner.saveSettings({ ...shopSettings, rating_mails: false });
    await shop.owner.saveSettings(shopSettings);
    await completed(shop, await shop.newBarber(), '09:00', as('off@example.com'));
    expect(await ratingMailsTo(shop, 'off@example.com')).toEqual([]);
    await shop.owner.saveSettings({ ...shopSettings, rating_mails: true });
  });

  it("keeps a customer's opt-out for their family, and through a merge into an account", async () => {
    const { guest, mail } = shop;
    const email = 'out@example.com';
    const barber = await shop.newBarber();
    await completed(shop, barber, '08:00', as(email, 'Pat Quill'));
    const { access, text } = await mail.next(email, 'Thank you');
    expect(text).toContain('Stop rating mails');
    await guest.setRatingMails({ ...access, is_on: false });

    const account = { username: 'pat', password: 'a long secret', first_name: 'Pat', last_name: 'Quill' };
    await guest.authen.signUp(account);
    const { user_id: id, token } = await guest.authen.signIn(account);
    const signedIn = { headers: { authorization: `Bearer ${token}` } };
    await guest.authen.setEmail({ email }, signedIn);
    await guest.authen.verifyEmail((await mail.next(email, 'Confirm your email')).access, signedIn);
    await expect.poll(() => guest.visit(access)).toMatchObject({ customer_id: id });
    expect(await guest.ratingMails(access)).toEqual({ is_on: false });

    await completed(shop, barber, '09:00', as(email, 'Junior'));
    expect(await ratingMailsTo(shop, email)).toEqual([]);
    await guest.setRatingMails({ ...access, is_on: true });
    await completed(shop, barber, '10:00', as(email, 'Junior'));
    await mail.next(email, 'Thank you');
  });

  it('reminds before a cut-off, also one that was set later, and offers no change after it', async () => {
    const { owner, mail } = shop;
    const barber = await shop.newBarber();
    await owner.enter(walkIn(barber, shop.at('11:00'), as('early@example.com')));
    await owner.saveSettings({ ...shopSettings, cutoff_hours: 24 });
    await owner.enter(walkIn(barber, shop.at('11:00', 2), as('late@example.com')));
    expect((await mail.next('late@example.com', 'Booked')).text).toContain(
      'until Tuesday 8 January 2097, 11:00',
    );

    await shop.pass(dayMs);
    const early = await mail.next('early@example.com', 'Reminder');
    expect(early.text).toMatch(/until Wednesday 9 January 2097, 11:00.*Reschedule or cancel/s);
    await shop.guest.withdraw(early.access);
    expect((await mail.next('late@example.com', 'Reminder')).text).toMatch(
      /too late to change.*View appointment/s,
    );
  });

  it('keeps a reminder before the cut-off when its new time has passed', async () => {
    await shop.owner.saveSettings({ ...shopSettings, cutoff_hours: 24 });
    const visit = await shop.owner.enter(walkIn(await shop.newBarber(), shop.at('06:00')));
    await shop.owner.saveSettings({ ...shopSettings, cutoff_hours: 40 });
    expect(await reminderLeadDaysOf(shop, [visit])).toEqual([2]);
  });

  it('moves more reminders than fit in a batch, also those of an earlier release', async () => {
    const barber = await shop.newBarber();
    const visits = [];
    for (let index = 0; index <= limits.remindersMovedAtOnceMax; index++)
      visits.push(await shop.owner.enter(walkIn(barber, shop.at('10:00', 9 + index))));
    const leadDays = () => reminderLeadDaysOf(shop, visits);

    await shop.owner.saveSettings({ ...shopSettings, cutoff_hours: 72 });
    await expect.poll(leadDays).toEqual(visits.map(() => 4));

    await queryBooking(shop, `UPDATE holdfast_jobs SET due = due + ${3 * dayMs} WHERE name = 'remind'`);
    await shop.owner.saveSettings(shopSettings);
    await expect.poll(leadDays).toEqual(visits.map(() => 4));
  });

  it('deletes an opt-out with the record of a hold that is given up', async () => {
    const guest = { name: 'Hal', email: 'hold@example.com' };
    await shop.newBarber();
    const hold = await shop.guest.reserve({ service_ids: [1], starts_at: shop.at('10:00', 8), guest });
    const { access } = await shop.mail.next(guest.email, 'Please confirm');
    const optOuts = () =>
      queryBooking(shop, `SELECT 1 FROM rating_opt_outs WHERE customer_id = ${hold.customer_id}`);

    await shop.guest.setRatingMails({ ...access, is_on: false });
    expect(await optOuts()).toHaveLength(1);
    await shop.guest.withdraw(access);
    expect(await optOuts()).toEqual([]);
  });
});
