import { expect, it, onTestFinished } from 'vitest';
import { staffProblem } from '../../contracts/staff-problems.ts';
import { loadMessages } from '../../languages/files.ts';
import { MailOutbox } from '../../mail/outbox.ts';
import { accountOf, tokenIn } from '../../testing/managed-shop.ts';
import { book, dayMs, hold, minuteMs, storedText, verify, walkIn } from '../../testing/steps.ts';

export function mailAcceptance(shop): void {
  async function undeliveredTo(address, service = shop.owner) {
    await shop.runJobs();
    return (await service.undeliveredMails()).filter(({ to }) => to === address);
  }

  it.each([
    ['5.1.1 No such user', 'does not exist', false],
    ['5.7.1 Sending limit', 'sending limit', true],
  ])(
    'shows a mail that is refused with "%s", and sends it again once',
    async (refusal, cause, isRetried) => {
      const { owner, mail } = shop;
      const barber = await shop.newBarber();
      const email = `refused${barber.id}@example.com`;
      mail.state.refusals.set(email, refusal);
      await barber.enter(walkIn(barber, shop.at('10:00'), { customer: { name: 'R', email } }));
      await owner.authen.invite({ email });

      const failures = [];
      for (const service of [owner, owner.authen]) {
        const [failed] = await undeliveredTo(email, service);
        expect(failed).toMatchObject({ problem: expect.stringContaining(cause), is_retried: isRetried });
        const { code, values } = failed.problem_details;
        expect(staffProblem(code, ...values).message).toBe(failed.problem);
        expect(JSON.stringify(failed)).not.toMatch(/http|request|token/);
        expect((await service.resendMail(failed)).problem).toContain(cause);
        failures.push([service, failed]);
      }
      // Further failures lengthen the pause, so that no retry coincides with the owner's request.
      for (let count = 0; count < 5; count++) await shop.pass(3 * minuteMs);
      mail.state.refusals.clear();
      for (const [service, failed] of failures)
        expect(await service.resendMail(failed)).toEqual({ problem: null });
      await shop.pass(5 * minuteMs);
      expect([mail.unreadBy(email).length, await undeliveredTo(email)]).toEqual([2, []]);
    },
  );

  it("lets staff confirm a guest's hold in an outage, which joins no account", async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser({ first_name: 'Gus', last_name: 'Guest' });
    await verify(shop, user, 'claimed@example.com');
    shop.mail.state.isDown = true;
    onTestFinished(() => void Object.assign(shop.mail.state, { isDown: false }));
    const { id, customer_id } = await hold(shop, barber, '10:00', 'claimed@example.com', { phone: '555' });
    await shop.runJobs();
    expect((await barber.calendar({ from: shop.date(0) })).unmailed_holds).toMatchObject([{ id }]);

    await barber.mark({ id, action: 'confirmHold' });
    shop.mail.state.isDown = false;
    await shop.pass(dayMs + minuteMs);
    const { access } = await shop.mail.next('claimed@example.com', 'Booked');
    expect(await shop.guest.visit(access)).toMatchObject({ state: 'confirmed', customer_id });
    expect((await user.myVisits()).visits).toEqual([]);
    expect(await barber.customers({ text: 'claimed@' })).toMatchObject([
      { id: customer_id },
      { id: user.id, phone: '' },
    ]);
  });

  it('mails the reason for a cancellation, and lists those who get no mail', async () => {
    const { owner, at } = shop;
    const barber = await shop.newBarber();
    const mailed = await book(shop, barber, '09:00', 'told@example.com');
    const phoned = await owner.enter(
      walkIn(barber, at('10:00'), { customer: { name: 'P', phone: '555 0102' } }),
    );
    const { to_phone } = await owner.depart({
      id: barber.id,
      cancel_ids: [mailed.id, phoned.id],
      cancel_reason: 'Burst pipe',
    });
    expect(to_phone).toEqual([{ id: phoned.id, customer: 'P', phone: '555 0102', starts_at: at('10:00') }]);
    expect((await shop.mail.next('told@example.com', 'Cancelled')).text).toContain('Reason: Burst pipe');
  });

  it('tells a barber what others do to their bookings, until they turn that off', async () => {
    const { owner, mail, at } = shop;
    const barber = await shop.newBarber();
    const other = await shop.newBarber();
    await verify(shop, barber, 'chair@example.com');
    const access = await book(shop, barber, '09:00', 'client@example.com');
    expect((await mail.next('chair@example.com', 'New booking')).text).not.toContain(access.token);
    await owner.move({ id: access.id, employee_id: other.id, starts_at: at('09:00') });
    await mail.next('chair@example.com', 'Booking moved to another barber');

    const own = await barber.enter(walkIn(barber, at('11:00')));
    await shop.runJobs();
    await barber.setBarberMails({ id: barber.id, is_on: false });
    await owner.mark({ id: own.id, action: 'cancel' });
    await shop.runJobs();
    expect(mail.unreadBy('chair@example.com')).toEqual([]);
  });
}

export function failedAddressAcceptance(shop): void {
  it('keeps no address of a link that is used while its failure is being stored', async () => {
    const to = 'raced@example.com';
    shop.mail.state.refusals.set(to, '5.1.1 No such user');
    const about = await shop.guest.shop();
    const mail = {
      id: 'raced',
      personId: null,
      to,
      shop: about,
      messages: await loadMessages('en', about.settings),
      subject: 'Join',
      paragraphs: [],
      action: { label: 'Join', url: about.public_url },
    };
    // Each check before the insert still finds the link.
    const compose = async () => ((await storedText(shop)).includes(to) ? 'superseded' : mail);
    const context = {
      database: shop.app.database('authen'),
      config: { SMTP_URL: shop.mail.url },
      host: { clock: { wallMs: Date.now } },
    };

    await new MailOutbox('authen_failed_mails', context, compose).deliver('raced', { id: 0 });
    expect(await storedText(shop)).not.toContain(to);
  });

  it("keeps no address from a deleted barber's undelivered invitation", async () => {
    const email = 'invited@undelivered.example';
    shop.mail.state.refusals.set(email, '5.2.1 Mailbox disabled');
    const token = tokenIn(await shop.owner.authen.invite({ email }));
    await shop.runJobs();
    expect((await shop.owner.authen.undeliveredMails())[0]).toMatchObject({ to: email });

    const { user_id: id } = await shop.guest.authen.join({ ...accountOf('unmailed'), token });
    await shop.owner.ask('DELETE', `/accounts/${id}`);
    expect(await storedText(shop)).not.toContain(email);
  });
}
