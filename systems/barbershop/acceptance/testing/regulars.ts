import { expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../../testing/booking.ts';
import { shopSettings, visitorAt } from '../../testing/managed-shop.ts';
import { book, dayMs, hold, minuteMs, verify, walkIn } from '../../testing/steps.ts';
import { transferAt } from '../../testing/transfer/steps.ts';

export function regularAcceptance(shop): void {
  async function newRegular() {
    const barber = await shop.newBarber();
    const email = `regular${barber.id}@example.com`;
    const access = await book(shop, barber, '09:00', email);
    await shop.mail.next(email, 'Booked');
    const { customer_id: id } = await shop.guest.visit(access);

    const url = `${shop.gateway}/booking/visits/${access.id}/remember`;
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(access) });
    const [cookie, ...attributes] = response.headers.get('set-cookie').split('; ');
    const device = visitorAt(shop.gateway, async () => ({ cookie }));
    const again = (time, options = {}) =>
      device.reserveAsRegular(
        { ...walkIn(barber, shop.at(time)), request_id: 'one for all requests' },
        options,
      );
    return { id, barber, email, access, attributes, device, again };
  }

  it('lets a remembered device book at once within the limits, and do nothing else', async () => {
    const { id, barber, email, attributes, device, again } = await newRegular();
    expect(attributes).toEqual(
      expect.arrayContaining(['HttpOnly', 'Secure', 'SameSite=Strict', 'Path=/booking/regular']),
    );
    expect((await device.regular()).regular).toEqual({
      name: 'Gus Guest',
      has_phone: false,
      service_ids: [1],
      employee_id: barber.id,
    });

    const visit = await again('10:00');
    expect(visit).toMatchObject({ customer_id: id, state: 'confirmed', held_until: null });
    expect((await again('10:00')).id).toBe(visit.id);
    expect((await shop.mail.next(email, 'Booked')).access.id).toBe(visit.id);
    for (const other of [device.visit, device.withdraw, device.forgetGuest, device.rememberGuest])
      await expect(other({ id: visit.id })).rejects.toThrow('not found');

    const headers = { origin: 'https://blog.shop.example', 'sec-fetch-site': 'same-site' };
    await expect(again('11:00', { headers })).rejects.toMatchObject({ httpStatus: 403 });
    await again('11:00');
    await expect(again('12:00')).rejects.toThrow('limit of 3');
  });

  it("exports a customer's language, devices and series", async () => {
    const { id, barber, access } = await newRegular();
    await shop.guest.setGuestLanguage({ ...access, language: 'pt' });
    await barber.bookSeries({ id: access.id, every_weeks: 1, count: 1 });

    expect(await transferAt(shop.gateway, shop.owner.headers).exportCustomer({ id })).toMatchObject({
      language: 'pt',
      devices_remembered_until: [expect.stringContaining(shop.date(365))],
      visits: [{ series_id: access.id }, { series_id: access.id }],
    });
  });

  it('remembers no guest who has not confirmed', async () => {
    await hold(shop, await shop.newBarber(), '09:00', 'early@example.com');
    const { access } = await shop.mail.next('early@example.com', 'Please confirm');
    await expect(shop.guest.rememberGuest(access)).rejects.toThrow('Confirm your booking first');
  });

  it.each(
    Object.entries({
      'the guest asks': ({ device }) => device.forgetDevice(),
      'a deletion': ({ access }) => shop.guest.withdraw(access).then(() => shop.guest.forgetGuest(access)),
      'a block': ({ id }) =>
        shop.owner.blockCustomer({ id }).then(() => shop.owner.unblockCustomer({ id })),
      'an imported block': ({ email }) =>
        transferAt(shop.gateway, shop.owner.headers).store('customers', [
          'name,email,blocked',
          `Gus Guest,${email},yes`,
        ]),
      'a corrected address': ({ id }) =>
        shop.owner.saveCustomer({ id, name: 'G', email: 'fixed@example.com', notes: '' }),
    }),
  )("forgets a guest's device after %s", async (_, end) => {
    const regular = await newRegular();
    await end(regular);
    await expect(regular.again('10:00')).rejects.toThrow('no longer remembered');

    const devices = shop.app.database('booking').selectFrom('guest_devices').selectAll();
    expect(await devices.where('customer_id', '=', regular.id).execute()).toEqual([]);
  });
}

export function seriesAcceptance(shop): void {
  it('books a series across a clock change, and cancels one or all that follow', async () => {
    const barber = await shop.newBarber({ time_zone: 'Europe/Berlin' });
    const { id, customer_id } = await barber.enter(walkIn(barber, '2097-03-12T09:00:00Z'));
    await barber.enter(walkIn(barber, '2097-04-09T08:20:00Z'));
    await barber.addBlock({
      employee_id: barber.id,
      starts_at: '2097-04-23T00:00:00Z',
      ends_at: '2097-04-24T00:00:00Z',
    });
    const states = async () =>
      (await barber.customer({ id: customer_id })).visits.map(({ state }) => state).reverse();

    const series = { id, every_weeks: 2, count: 6 };
    const dates = await barber.seriesDates(series);
    expect(dates.slice(0, 4)).toEqual([
      { starts_at: '2097-03-26T09:00:00.000Z', collision: null },
      { starts_at: '2097-04-09T08:00:00.000Z', collision: 'taken' },
      { starts_at: '2097-04-23T08:00:00.000Z', collision: 'closed' },
      { starts_at: '2097-05-07T08:00:00.000Z', collision: null },
    ]);
    await expect(barber.bookSeries(series)).rejects.toThrow('Nothing was booked');
    expect(await states()).toEqual(['confirmed']);

    const skip = dates.filter(({ collision }) => collision).map(({ starts_at }) => starts_at);
    const results = await Promise.all(
      [barber, shop.owner].map((each) => each.bookSeries.result({ ...series, skip })),
    );
    const booked = results.flatMap(({ value }) => value ?? []);
    expect(booked.map(({ series_id }) => series_id)).toEqual([id, id, id, id]);

    await barber.mark({ id: booked[0].id, action: 'cancel' });
    await barber.cancelSeries({ id: booked[2].id });
    expect(await states()).toEqual(['confirmed', 'cancelled', 'confirmed', 'cancelled', 'cancelled']);
  });
}

export function seriesCustomerAcceptance(shop): void {
  it("names the organizer in a series' calendar file", async () => {
    const barber = await shop.newBarber();
    const customer = { name: 'Sam', email: 'organized@example.com' };
    const { id } = await barber.enter(walkIn(barber, shop.at('09:00'), { customer }));
    await barber.bookSeries({ id, every_weeks: 1, count: 2 });

    const event = { method: 'PUBLISH', organizer: 'mailto:no-reply@shop.example' };
    expect((await shop.mail.next(customer.email, 'Series booked')).events).toMatchObject([event, event]);
  });
  it('mails a series once, with a link and a calendar entry for each visit', async () => {
    const barber = await shop.newBarber();
    await verify(shop, barber, 'shears@example.com');
    const { id } = await book(shop, barber, '09:00', 'often@example.com');
    const visits = await shop.owner.bookSeries({ id, every_weeks: 1, count: 3 });

    const booked = await shop.mail.next('often@example.com', 'Series booked');
    const links = [...booked.html.matchAll(/visit\/(\d+)#([\w-]+)/g)];
    const opened = links.map(([, id, token]) => shop.guest.visit({ id: Number(id), token }));
    expect(await Promise.all(opened)).toEqual(visits);
    await shop.mail.next('shears@example.com', 'Series booked');

    await shop.owner.cancelSeries({ id: visits[0].id, reason: 'Moving away' });
    const cancelled = await shop.mail.next('often@example.com', 'Series cancelled');
    expect(cancelled.text).toContain('Moving away');
    expect(booked.events).toHaveLength(3);
    expect(cancelled.events).toMatchObject(booked.events.map(({ uid }) => ({ uid, status: 'CANCELLED' })));
    await shop.mail.next('shears@example.com', 'Series cancelled');

    await shop.runJobs();
    expect(shop.mail.unreadBy('often@example.com')).toEqual([expect.stringMatching(/^Booked/)]);
    expect(shop.mail.unreadBy('shears@example.com')).toEqual([expect.stringMatching(/^New booking/)]);
  });

  it("leaves a visit that was cancelled during an outage out of its series' mail", async () => {
    const barber = await shop.newBarber();
    const { id } = await book(shop, barber, '09:00', 'patient@example.com');
    shop.mail.state.isDown = true;
    const [first, ...kept] = await barber.bookSeries({ id, every_weeks: 1, count: 3 });
    await barber.mark({ id: first.id, action: 'cancel' });
    await shop.runJobs();
    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);

    const { events } = await shop.mail.next('patient@example.com', 'Series booked');
    expect(events.map(({ start }) => start)).toEqual(kept.map(({ starts_at }) => starts_at));
  });

  it('leaves a customer with a series free to book online', async () => {
    const barber = await shop.newBarber();
    const { id } = await book(shop, barber, '09:00', 'weekly@example.com');
    await barber.bookSeries({ id, every_weeks: 1, count: 3 });
    const extra = await book(shop, barber, '11:00', 'weekly@example.com');
    expect((await shop.guest.visit(extra)).state).toBe('confirmed');
    await barber.cancelSeries({ id });
  });
}

export function houseRuleAcceptance(shop): void {
  async function setRule(rule) {
    await shop.owner.saveSettings({ ...shopSettings, ...rule });
    onTestFinished(() =>
      shop.owner.saveSettings({ ...shopSettings, phone_required: false, cutoff_hours: 0 }),
    );
  }

  it('requires a phone number on every route of customers, unless the shop has one', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const order = (time, more = {}) => walkIn(barber, shop.at(time), more);
    await setRule({ phone_required: true });

    for (const attempt of [
      user.reserve,
      user.book,
      () => hold(shop, barber, '09:00', 'mute@example.com', { phone: 'none' }),
    ])
      await expect(attempt(order('09:00'))).rejects.toThrow('phone number');
    await user.reserve(order('09:00', { phone: '555 0101' }));
    await user.reserve(order('10:00', { for_name: 'Child' }));
    await barber.enter(order('11:00'));
  });

  it("ends a customer's changes at the cut-off, except for a hold", async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    await setRule({ cutoff_hours: 48 });
    const { id } = await user.reserve(walkIn(barber, shop.at('09:00')));
    await user.reschedule({ id, employee_id: barber.id, starts_at: shop.at('10:00') });

    await shop.pass(dayMs);
    for (const attempt of [user.withdraw, user.reschedule, () => user.cancel({ id: `${id}` })])
      await expect(attempt({ id, starts_at: shop.at('10:00') })).rejects.toThrow('too late');
    await barber.mark({ id, action: 'cancel' });
    await hold(shop, barber, '09:00', 'unsure@example.com', { starts_at: shop.at('09:00', 1) });
    await shop.guest.withdraw((await shop.mail.next('unsure@example.com', 'Please confirm')).access);
  });

  it('gives a barber other hours on one date, which a change of their week keeps', async () => {
    const barber = await shop.newBarber();
    const date = shop.date();
    const visit = await barber.enter(walkIn(barber, shop.at('09:00')));
    const change = {
      id: barber.id,
      hours: { ...allDayWorkingHours, dates: { [date]: [['14:00', '16:00']] } },
    };
    expect((await barber.saveHours(change)).collisions).toMatchObject([{ id: visit.id }]);
    await barber.saveHours({ ...change, cancel_ids: [visit.id] });
    await barber.setHours(allDayWorkingHours);

    const { days } = await shop.guest.times({ employee_id: barber.id, service_ids: [1], from: date });
    expect(days.slice(0, 2).map(({ times }) => times.length)).toEqual([2, 24]);
    expect(await barber.slots({ employee_id: `${barber.id}`, date })).toHaveLength(2);
    expect((await barber.report({ from: date, to: date })).barbers).toMatchObject([{ open_minutes: 120 }]);
  });
}
