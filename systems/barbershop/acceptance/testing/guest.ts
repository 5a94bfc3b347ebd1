import { expect, it } from 'vitest';
import { allDayWorkingHours } from '../../testing/booking.ts';
import { password, shopSettings, tokenIn } from '../../testing/managed-shop.ts';
import {
  book,
  dayMs,
  hold,
  joinWaitingList,
  minuteMs,
  newBusyBarber,
  storedText,
  verify,
} from '../../testing/steps.ts';

export function guestAcceptance(shop): void {
  it("mails a guest's booking, move and cancellation as one calendar entry", async () => {
    const { guest, mail, at } = shop;
    const barber = await shop.newBarber();
    const access = await book(shop, barber, '10:00', 'a@example.com', { service_ids: [1, 2] });
    expect(await guest.visit(access)).toMatchObject({
      state: 'confirmed',
      price: 30.3,
      ends_at: at('10:50'),
    });
    const booked = await mail.next('a@example.com', 'Booked');
    expect(booked).toMatchObject({
      url: expect.stringMatching(/^https:\/\/shop.example\//),
      html: expect.stringContaining('>Reschedule or cancel</a>'),
    });

    await hold(shop, barber, '12:00', 'other@example.com');
    await expect(
      guest.reschedule({ ...access, employee_id: barber.id, starts_at: at('11:30') }),
    ).rejects.toThrow('taken');
    expect((await guest.visit(access)).starts_at).toBe(at('10:00'));
    await guest.reschedule({ ...access, employee_id: barber.id, starts_at: at('10:30') });
    const moved = await mail.next('a@example.com', 'Moved');
    await guest.withdraw(access);
    const cancelled = await mail.next('a@example.com', 'Cancelled');

    const same = {
      uid: booked.event.uid,
      summary: `Appointment at ${shopSettings.name}`,
      location: shopSettings.address,
    };
    expect([booked.event, moved.event, cancelled.event]).toMatchObject([
      { ...same, sequence: 1, method: 'REQUEST', start: at('10:00') },
      { ...same, sequence: 2, method: 'REQUEST', start: at('10:30') },
      { ...same, sequence: 3, method: 'CANCEL', status: 'CANCELLED' },
    ]);
  });

  it('reminds, takes one rating for each completed visit, and lets the link expire', async () => {
    const { guest, mail } = shop;
    const barber = await shop.newBarber();
    const visits = [
      await book(shop, barber, '10:00', 'r@example.com'),
      await book(shop, barber, '11:00', 'r@example.com'),
    ];
    await expect(guest.rate({ ...visits[0], stars: 5 })).rejects.toThrow('Only a completed');
    await expect(barber.complete({ id: `${visits[0].id}` })).rejects.toThrow('not begun');
    await expect(barber.mark({ id: visits[0].id, action: 'noShow' })).rejects.toThrow('not begun');

    await shop.pass(2 * dayMs);
    expect(mail.unreadBy('r@example.com').filter((subject) => subject.startsWith('Reminder'))).toHaveLength(
      2,
    );
    await shop.pass(dayMs);
    for (const [index, access] of visits.entries()) {
      for (const action of ['noShow', 'undo', 'complete']) await barber.mark({ id: access.id, action });
      await guest.rate({ ...access, stars: 5 - 3 * index });
      await expect(guest.rate({ ...access, stars: 1 })).rejects.toThrow('already');
    }
    await shop.pass(31 * dayMs);
    expect((await guest.authen.barbers({})).find(({ id }) => id === barber.id).rating).toBe('3.5');
    await expect(guest.visit(visits[0])).rejects.toThrow('not found');
  });

  it('keeps a hold while the mail server is down, and forgets it 30 minutes after its mail', async () => {
    const barber = await shop.newBarber();
    shop.mail.state.isDown = true;
    await hold(shop, barber, '10:00', 'late@example.com');
    await shop.pass(60 * minuteMs);
    expect((await shop.owner.testMail({ email: 'o@example.com' })).problem).toMatch(/did not take/);
    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);
    const { access } = await shop.mail.next('late@example.com', 'Please confirm');
    await expect(hold(shop, barber, '10:00', 'next@example.com')).rejects.toThrow('taken');

    await shop.pass(31 * minuteMs);
    await expect(shop.guest.accept(access)).rejects.toThrow('not found');
    expect(await storedText(shop)).not.toContain('late@');
    await hold(shop, barber, '10:00', 'next@example.com');
  });

  it.each(['addBlock', 'saveHours', 'setHours', 'depart'])(
    'refuses to confirm a hold that no longer fits after %s',
    async (operation) => {
      const barber = await shop.newBarber();
      const email = `unfit${barber.id}@example.com`;
      const { id } = await hold(shop, barber, '10:00', email);
      const { access } = await shop.mail.next(email, 'Please confirm');

      const hours = { ...allDayWorkingHours, week: {} };
      const day = { starts_at: shop.at('00:00'), ends_at: shop.at('23:00') };
      const changes = {
        addBlock: () => shop.owner.addBlock({ employee_id: null, ...day, keep_ids: [id] }),
        saveHours: () => shop.owner.saveHours({ id: barber.id, hours, keep_ids: [id] }),
        setHours: () => barber.setHours(hours),
        depart: () => shop.owner.depart({ id: barber.id, keep_ids: [id] }),
      };
      await changes[operation]();

      await expect(shop.guest.accept(access)).rejects.toThrow('no longer offers');
    },
  );

  it("limits a guest's holds, bookings and mails, however the address is spelled", async () => {
    const barber = await shop.newBarber();
    for (const hour of [10, 11, 12]) await book(shop, barber, `${hour}:00`, `many+${hour}@example.com`);
    for (const hour of [13, 14])
      await expect(book(shop, barber, `${hour}:00`, 'ma.ny@example.com')).rejects.toThrow('limit of 3');
    await expect(hold(shop, barber, '15:00', 'MANY@example.com')).rejects.toThrow('too many requests');

    const repeated = { request_id: crypto.randomUUID() };
    const { id } = await hold(shop, barber, '15:00', 'third@example.com', repeated);
    expect((await hold(shop, barber, '15:00', 'third@example.com', repeated)).id).toBe(id);
    await expect(hold(shop, barber, '16:00', 'fourth@example.com')).rejects.toThrow('unconfirmed');
  });

  it("gives a guest's bookings only to the account that has verified the address", async () => {
    const barber = await shop.newBarber();
    const stranger = await shop.newUser();
    const user = await shop.newUser();
    const { id } = await book(shop, barber, '10:00', 'mine@example.com');
    await stranger.authen.setEmail({ email: 'mine@example.com' });
    const { access } = await shop.mail.next('mine@example.com', 'Confirm your email');
    await expect(user.authen.verifyEmail(access)).rejects.toThrow('another account');
    await verify(shop, user, 'mine@example.com');

    expect((await user.myVisits()).visits).toMatchObject([{ id }]);
    expect((await stranger.myVisits()).visits).toEqual([]);
    for (const caller of [stranger, shop.guest]) {
      for (const operation of ['visit', 'withdraw', 'accept', 'forgetGuest'])
        await expect(caller[operation]({ id, token: 'wrong' })).rejects.toThrow('not found');
    }
  });

  it('resets a forgotten password once, and ends the earlier sessions', async () => {
    const { authen } = shop.guest;
    const user = await shop.newUser();
    await verify(shop, user, 'forgot@example.com');
    for (const email of ['nobody@example.com', 'Forgot@example.com'])
      await authen.forgotPassword({ email });
    const { token } = (await shop.mail.next('forgot@example.com', 'Choose a new')).access;

    await authen.resetPassword({ token, password: 'another secret' });
    await expect(authen.resetPassword({ token, password: 'a third secret' })).rejects.toThrow(
      'used already',
    );
    await authen.signIn({ username: user.username, password: 'another secret' });
    expect((await user.ask('GET', '/booking/visits')).status).toBe(401);
    expect(shop.mail.unreadBy('nobody@example.com')).toEqual([]);
  });

  it('ends a password link when the password is changed', async () => {
    const user = await shop.newUser();
    const token = tokenIn(await shop.owner.authen.passwordLink({ id: user.id }));
    await user.authen.changePassword({ password, new_password: 'another secret' });
    await expect(shop.guest.authen.readLink({ token })).rejects.toThrow('expired');
  });

  it.each(['guest', '/accounts/#', '/accounts/#?mode=saga', '/authen/users/delete/#'])(
    'erases all personal data by %s',
    async (path) => {
      const barber = await shop.newBarber();
      const email = `erased${barber.id}@example.com`;
      const access = await book(shop, barber, '10:00', email, { phone: 'erased 1', note: 'erased note' });
      await expect(shop.guest.forgetGuest(access)).rejects.toThrow('upcoming');
      await shop.guest.withdraw(access);
      for (const [time, name] of [
        ['08:00', 'gus guest'],
        ['09:00', 'Gustav'],
      ])
        await barber.enter({
          employee_id: barber.id,
          service_ids: [1],
          starts_at: shop.at(time, 0),
          customer: { name, email },
        });
      expect(await barber.customers({ text: email })).toHaveLength(2);
      await hold(shop, barber, '11:00', email);
      expect(await storedText(shop)).toContain('erased');

      if (path === 'guest') await shop.guest.forgetGuest(access);
      else {
        const user = await shop.newUser();
        await verify(shop, user, email);
        await shop.guest.authen.forgotPassword({ email });
        await barber.enter({
          employee_id: barber.id,
          service_ids: [1],
          starts_at: shop.at('07:00', 0),
          customer: { name: 'Nickname', email },
        });
        expect((await user.ask('DELETE', path.replace('#', user.id))).status).toBeLessThan(300);
      }
      await expect.poll(() => storedText(shop)).not.toContain('erased');
    },
  );
}

export function waitingListAcceptance(shop): void {
  it('offers a freed time to one waiting person after another', async () => {
    const { guest, mail } = shop;
    const barber = await newBusyBarber(shop);
    const join = (email) => joinWaitingList(shop, barber, email);
    await expect(join('w0@example.com')).rejects.toThrow('fully booked');

    const booked = await book(shop, barber, '10:00', 'first@example.com');
    const unconfirmed = 'w0@example.com';
    const slow = 'w1@example.com';
    const unwilling = 'w2@example.com';
    const glad = 'w3@example.com';
    for (const email of [unconfirmed, slow, unwilling, glad]) {
      await join(email);
      const { access } = await mail.next(email, 'Waiting list');
      if (email !== unconfirmed) await guest.confirmWaiting(access);
    }

    await guest.withdraw(booked);
    await mail.next(slow, 'A time has become free');
    await shop.pass(20 * minuteMs);
    expect([unconfirmed, unwilling, glad].flatMap(mail.unreadBy)).toEqual([]);
    await shop.pass(11 * minuteMs);
    await guest.withdraw((await mail.next(unwilling, 'A time has become free')).access);
    const { access } = await mail.next(glad, 'A time has become free');
    await guest.accept(access);
    expect(await guest.visit(access)).toMatchObject({ state: 'confirmed', starts_at: shop.at('10:00') });
  });

  it("follows a guest's corrected address, and refuses an offer whose time is now blocked", async () => {
    const { guest, mail, at } = shop;
    const barber = await newBusyBarber(shop);
    const booked = await book(shop, barber, '10:00', 'before@example.com');
    const links = [];
    for (const email of ['removed@example.com', 'wrong@example.com']) {
      await joinWaitingList(shop, barber, email);
      links.push((await mail.next(email, 'Waiting list')).access);
      await guest.confirmWaiting(links.at(-1));
    }

    const [removed, wrong] = (await barber.calendar({ from: shop.date() })).waiting;
    await barber.saveCustomer({ id: removed.customer_id, name: 'W', email: null, notes: '' });
    await barber.saveCustomer({ id: wrong.customer_id, name: 'W', email: 'right@example.com', notes: '' });
    for (const link of links) await expect(guest.waitingEntry(link)).rejects.toThrow('not found');
    await guest.waitingEntry((await mail.next('right@example.com', 'Waiting list')).access);

    await guest.withdraw(booked);
    const { access } = await mail.next('right@example.com', 'A time has become free');
    await barber.addBlock({
      employee_id: barber.id,
      starts_at: at('10:00'),
      ends_at: at('11:00'),
      keep_ids: [access.id],
    });
    await expect(guest.accept(access)).rejects.toThrow('no longer offers');
    await shop.pass(31 * minuteMs);
    expect((await barber.calendar({ from: shop.date() })).waiting).toMatchObject([{ id: wrong.id }]);
  });

  it('holds an offer overnight, and keeps the place of a person whose offer is taken back', async () => {
    const { guest, mail, at } = shop;
    const barber = await newBusyBarber(shop);
    const booked = await book(shop, barber, '10:00', 'evening@example.com');
    for (const email of ['asleep@example.com', 'second@example.com']) {
      await joinWaitingList(shop, barber, email);
      await guest.confirmWaiting((await mail.next(email, 'Waiting list')).access);
    }
    const from = shop.date();
    const [first] = (await barber.calendar({ from })).waiting;

    await shop.pass(10 * 60 * minuteMs);
    await guest.withdraw(booked);
    const offer = await mail.next('asleep@example.com', 'A time has become free');
    await shop.pass(10 * 60 * minuteMs);
    expect(offer.text).toMatch(/We hold it until .*09:00/);
    expect((await guest.visit(offer.access)).held_until).toBe(at('09:00', 0));

    await barber.mark({ id: offer.access.id, action: 'decline' });
    await mail.next('second@example.com', 'A time has become free');
    expect((await barber.calendar({ from })).waiting).toEqual([first]);
  });
}
