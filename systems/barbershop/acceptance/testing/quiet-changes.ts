import { expect, it } from 'vitest';
import { accountOf, shopSettings } from '../../testing/managed-shop.ts';
import { book, dayMs, hold, minuteMs, storedText, verify, walkIn } from '../../testing/steps.ts';

export function quietChangeAcceptance(shop): void {
  for (const suite of [lastingMerges, jointMails, mailContents, unmailedChanges]) suite(shop);
}

async function merge({ owner }, id, other_id) {
  const { access } = await owner.previewMerge({ id, other_id });
  return owner.mergeCustomers({ id, other_id, known_access: access });
}

/** Enters a visit at each time, and reads their confirmations. */
async function enterVisits(shop, barber, customer, times) {
  const visits = [];
  for (const time of times) {
    const who = visits[0] ? { customer: undefined, customer_id: visits[0].customer_id } : { customer };
    visits.push(await barber.enter(walkIn(barber, shop.at(time), who)));
    if (customer.email) await shop.mail.next(customer.email, 'Booked');
  }
  return visits;
}

function lastingMerges(shop): void {
  it('finds a merged record under both names, and only at its kept address', async () => {
    const barber = await shop.newBarber();
    const [kept] = await enterVisits(shop, barber, { name: 'Michael Baum', email: 'baum@example.com' }, [
      '08:00',
    ]);
    const [other] = await enterVisits(shop, barber, { name: 'Mike Baum', email: 'old@example.com' }, [
      '09:00',
    ]);
    const { id } = await merge(shop, kept.customer_id, other.customer_id);
    expect(await barber.customers({ text: 'mike' })).toMatchObject([{ id }]);

    const customerIdOf = async (time, email) =>
      (
        await shop.guest.visit(
          await book(shop, barber, time, email, { guest: { name: 'Mike Baum', email } }),
        )
      ).customer_id;
    expect(await customerIdOf('10:00', 'baum@example.com')).toBe(id);
    expect(await customerIdOf('11:00', 'old@example.com')).not.toBe(id);

    const user = await shop.newUser({ ...accountOf('mike'), first_name: 'Mike', last_name: 'Baum' });
    await verify(shop, user, 'baum@example.com');
    expect((await barber.customer({ id: user.id })).visits).toHaveLength(3);
  });

  it('ends the access of the tab in which a dropped address has booked', async () => {
    const barber = await shop.newBarber();
    const [kept] = await enterVisits(shop, barber, { name: 'Kim Kept', email: 'kim@example.com' }, [
      '08:00',
    ]);
    const request = { request_id: 'the request of one tab' };
    const link = await book(shop, barber, '10:00', 'tab@example.com', request);
    const repeat = () => hold(shop, barber, '10:00', 'tab@example.com', request);
    expect((await repeat()).id).toBe(link.id);

    await merge(shop, kept.customer_id, (await repeat()).customer_id);
    await expect(repeat()).rejects.toThrow('taken');
  });
}

function jointMails(shop): void {
  async function expectOneMail(email, subject) {
    await shop.runJobs();
    expect(shop.mail.unreadBy(email)).toEqual([expect.stringMatching(subject)]);
    return shop.mail.next(email, '');
  }

  it('sends one mail with a link to each visit after a merge', async () => {
    const barber = await shop.newBarber();
    const [known] = await enterVisits(shop, barber, { name: 'Ida' }, ['08:00', '09:00', '10:00']);
    const [online] = await enterVisits(shop, barber, { name: 'Ida', email: 'ida@example.com' }, ['11:00']);
    await merge(shop, known.customer_id, online.customer_id);

    const { text, events } = await expectOneMail('ida@example.com', /^Booked: .*08:00 \(\+2\)$/);
    expect(events).toHaveLength(3);
    for (const [, id, token] of text.matchAll(/visit\/(\d+)#(\S+)/g))
      expect((await shop.guest.visit({ id: Number(id), token })).customer).toBe('Ida');
    expect(text.match(/\/visit\//g)).toHaveLength(3);
  });

  it('sends one mail about the visits that a day off or a block cancels', async () => {
    const barber = await shop.newBarber();
    const visits = await enterVisits(shop, barber, { name: 'Jo', email: 'jo@example.com' }, [
      '08:00',
      '09:00',
      '14:00',
      '15:00',
    ]);

    const morning = { employee_id: barber.id, starts_at: shop.at('07:00'), ends_at: shop.at('12:00') };
    await shop.owner.addBlock({ ...morning, cancel_ids: visits.map(({ id }) => id), cancel_reason: 'Ill' });
    const { text, events } = await expectOneMail('jo@example.com', /^Cancelled: .*08:00 \(\+1\)$/);
    expect(text).toContain('Reason: Ill');
    expect(events).toMatchObject([{ status: 'CANCELLED' }, { status: 'CANCELLED' }]);

    await shop.owner.blockCustomer({ id: visits[0].customer_id });
    await expectOneMail('jo@example.com', /^Cancelled: .*14:00 \(\+1\)$/);
  });
}

function mailContents(shop): void {
  it("appends the code to the subject, but not to a failed mail's", async () => {
    const barber = await shop.newBarber();
    const email = 'code@example.com';
    shop.mail.state.refusals.set(email, '5.1.1 No such user');
    await hold(shop, barber, '09:00', email, { request_id: 'a request with a code' });
    await shop.runJobs();
    const stored = await storedText(shop);

    shop.mail.state.refusals.clear();
    await shop.owner.resendMail((await shop.owner.undeliveredMails())[0]);
    const { subject, code } = await shop.mail.next(email, 'Please confirm');
    expect(subject).toMatch(new RegExp(`09:00 - Code ${code}$`));
    expect(stored).toContain('Please confirm');
    expect(stored).not.toContain(`Code ${code}`);
  });

  it.each([
    ['en-US', /2:30\sPM$/],
    ['en-GB', /14:30$/],
    ['de-DE', /14:30$/],
    ['no_locale', /14:30$/],
  ])('writes the time of an English mail for a page in %s', async (locale, subject) => {
    const email = `${locale.toLowerCase()}@example.com`;
    await book(shop, await shop.newBarber(), '14:30', email, { language: 'en', locale });
    expect((await shop.mail.next(email, 'Booked')).subject).toMatch(subject);
  });

  it("gives a barber the guest's note, and a link to that day", async () => {
    const barber = await shop.newBarber();
    await verify(shop, barber, 'noted@example.com');
    await book(shop, barber, '09:00', 'note@example.com', { note: 'Short at the back' });

    const { text, url } = await shop.mail.next('noted@example.com', 'New booking');
    expect(text).toContain('Note: Short at the back');
    expect(url).toBe(`https://shop.example/barbershop/calendar?date=${shop.date()}`);
  });

  it('reports the latest test mail and the forwarding of the request as facts of readiness', async () => {
    expect(await shop.owner.readiness()).toMatchObject({ mail_test: null, is_request_forwarded: true });
    for (const isDown of [true, false]) {
      shop.mail.state.isDown = isDown;
      await shop.owner.testMail({ email: 'olga@example.com' });
      expect((await shop.owner.readiness()).mail_test.is_sent).toBe(!isDown);
    }

    const { authorization } = await shop.owner.headers();
    const direct = await fetch(`${shop.gateway}/booking/shop/readiness`, { headers: { authorization } });
    expect((await direct.json()).is_request_forwarded).toBe(false);
  });
}

function unmailedChanges(shop): void {
  async function newSubjects(email) {
    await shop.runJobs();
    const subjects = shop.mail.unreadBy(email);
    for (const subject of subjects) await shop.mail.next(email, subject);
    return subjects.map((subject) => subject.replace(/:.*, /, ' '));
  }

  it('mails a change only to those whose mail states what has changed', async () => {
    const { owner } = shop;
    const barber = await shop.newBarber();
    await verify(shop, barber, 'amended@example.com');
    const [{ id }] = await enterVisits(shop, barber, { name: 'Al', email: 'al@example.com' }, ['10:00']);
    const mailsAfter = async (change) => {
      await owner.amend({ id, ...change });
      return [await newSubjects('al@example.com'), await newSubjects('amended@example.com')];
    };

    expect(await mailsAfter({ minutes: 45 })).toEqual([[], []]);
    expect(await mailsAfter({ service_ids: [1] })).toEqual([[], []]);
    expect(await mailsAfter({ price: 18 })).toEqual([['Changed 10:00'], []]);
    expect(await mailsAfter({ service_ids: [2] })).toEqual([['Changed 10:00'], ['Booking changed 10:00']]);
    expect(await mailsAfter({ price: 5, tell_customer: false })).toEqual([[], []]);
  });

  it('still sends a delayed confirmation after a change that is not mailed', async () => {
    const barber = await shop.newBarber();
    shop.mail.state.isDown = true;
    const customer = { name: 'Di', email: 'di@example.com' };
    const { id } = await barber.enter(walkIn(barber, shop.at('10:00'), { customer }));
    await shop.runJobs();
    await barber.amend({ id, minutes: 45, price: 7, tell_customer: false });

    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);
    expect((await shop.mail.next('di@example.com', 'Booked')).text).toContain('€7.00');
  });

  it('holds back the mail about a move or a cancellation, and reminds of the new time', async () => {
    const barber = await shop.newBarber();
    const customer = { name: 'Bo', email: 'bo@example.com' };
    const [moved, single, first] = await enterVisits(shop, barber, customer, ['10:00', '15:00', '16:00']);
    const untold = { tell_customer: false };

    await barber.move({ id: moved.id, employee_id: barber.id, starts_at: shop.at('11:00'), ...untold });
    await barber.mark({ id: single.id, action: 'cancel', ...untold });
    await barber.cancelSeries({ id: first.id, ...untold });
    expect(await newSubjects('bo@example.com')).toEqual([]);

    await shop.pass(2 * dayMs);
    expect(await newSubjects('bo@example.com')).toEqual(['Reminder 11:00']);
  });

  it.each([
    ['US', /2:30\sPM$/],
    ['MX', /2:30\sPM$/],
    ['FR', /14:30$/],
  ])('writes the time for a barber and a desk customer as is usual in %s', async (country, subject) => {
    await shop.owner.saveSettings({ ...shopSettings, country });
    const barber = await shop.newBarber();
    const customer = { name: 'Cy', email: `cy-${country.toLowerCase()}@example.com` };
    await verify(shop, barber, `barber-${customer.email}`);
    await shop.owner.enter(walkIn(barber, shop.at('14:30'), { customer }));
    expect((await shop.mail.next(`barber-${customer.email}`, 'New booking')).subject).toMatch(subject);
    expect((await shop.mail.next(customer.email, 'Booked')).subject).toMatch(subject);
  });
}
