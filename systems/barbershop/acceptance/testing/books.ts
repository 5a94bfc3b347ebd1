import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { allDayWorkingHours } from '../../testing/booking.ts';
import { shopSettings } from '../../testing/managed-shop.ts';
import { book, completed, hangMs, minuteMs, verify, walkIn } from '../../testing/steps.ts';

const deletions = ['/accounts/#', '/accounts/#?mode=saga', '/authen/users/delete/#'];

export function booksAcceptance(shop): void {
  const today = () => ({ from: shop.date(0), to: shop.date(0) });
  const rowsOf = async (download) => parse(await (await download(today())).text(), { columns: true });

  it.each(deletions)(
    'keeps a visit in the books when its customer and its barber go by %s',
    async (path) => {
      const { owner } = shop;
      const barber = await shop.newBarber();
      const user = await shop.newUser();
      await verify(shop, user, `books${user.id}@example.com`);
      const { id } = await completed(shop, barber, '05:00', { customer_id: user.id, note: 'Private' });
      const { total } = await owner.report(today());

      for (const person of [user, barber]) await person.ask('DELETE', path.replace('#', person.id));
      const name = `Former barber ${barber.id}`;
      await expect
        .poll(async () => (await rowsOf(owner.exportVisits)).find((row) => row.id === `${id}`))
        .toMatchObject({
          barber: name,
          customer: '',
          email: '',
          note: '',
          price: '20.1',
          state: 'completed',
        });
      const report = await owner.report(today());
      expect(report.total).toEqual(total);
      expect(report.barbers.at(-1)).toMatchObject({ name, revenue: [{ amount: 20.1 }] });
      expect((await owner.calendar(today())).barbers.at(-1)).toMatchObject({ name });
    },
  );

  it.each(deletions.slice(1))('shows the upcoming bookings of a barber who goes by %s', async (path) => {
    const { owner } = shop;
    const barber = await shop.newBarber();
    const other = await shop.newBarber();
    const { id, starts_at } = await owner.enter(walkIn(barber, shop.at('10:00')));
    expect((await barber.ask('DELETE', `/accounts/${barber.id}`)).status).toBe(409);
    await barber.ask('DELETE', path.replace('#', barber.id));

    const stranded = async () =>
      (await owner.calendar(today())).without_barber.find((each) => each.id === id);
    await expect.poll(stranded).toMatchObject({ state: 'confirmed', barber: `Former barber ${barber.id}` });
    await shop.app.delivered(hangMs);
    await owner.move({ id, employee_id: other.id, starts_at });
    expect(await stranded()).toBeUndefined();
  });

  it('asks about the bookings of a barber whose deletion is pending', async () => {
    const { owner, at } = shop;
    const barber = await shop.newBarber();
    const { id } = await owner.enter(walkIn(barber, at('10:00')));
    await barber.ask('DELETE', `/accounts/${barber.id}?mode=saga&grace_s=600`);
    await expect
      .poll(async () => (await owner.shop()).barbers.map((each) => each.id))
      .not.toContain(barber.id);

    const closed = { employee_id: null, starts_at: at('09:00'), ends_at: at('11:00') };
    for (const result of [await owner.addBlock(closed), await owner.depart({ id: barber.id })])
      expect(result.collisions).toMatchObject([{ id }]);
  });

  it('refuses every deletion of the last owner', async () => {
    for (const path of deletions)
      expect((await shop.owner.ask('DELETE', path.replace('#', shop.owner.id))).status, path).toBe(409);
  });

  it("totals each currency apart, with the owner's own work and changed prices", async () => {
    const { owner } = shop;
    await owner.saveHours({ id: owner.id, hours: allDayWorkingHours });
    const { id } = await completed(shop, owner, '05:00');
    await owner.amend({ id, price: 15 });
    await owner.saveSettings({ ...shopSettings, currency: 'CHF' });
    onTestFinished(() => owner.saveSettings(shopSettings));
    await completed(shop, owner, '06:00');

    const revenue = [
      { currency: 'EUR', amount: 15 },
      { currency: 'CHF', amount: 20.1 },
    ];
    const { total, barbers, days, services } = await owner.report(today());
    expect([total, barbers[0], days[0]]).toMatchObject([
      { revenue },
      { id: owner.id, revenue },
      { revenue },
    ]);
    expect(services.at(-1)).toMatchObject({ name: 'Price changes', revenue: [{ amount: -5.1 }] });
    expect((await rowsOf(owner.exportReport)).slice(-2)).toEqual([
      { barber: 'Total', currency: 'EUR', revenue: '15' },
      { barber: 'Total', currency: 'CHF', revenue: '20.1' },
    ]);
  });
}

export function lockedBooksAcceptance(shop): void {
  it("lets a barber correct today's visits until midnight in the shop's time zone", async () => {
    await shop.owner.saveSettings({ ...shopSettings, time_zone: 'Asia/Tokyo' });
    const barber = await shop.newBarber();
    const { id } = await completed(shop, barber, '05:00');
    await barber.amend({ id, price: 18 });

    await shop.pass(4 * 60 * minuteMs);
    await expect(barber.amend({ id, price: 5 })).rejects.toThrow('Only an owner');
    await expect(barber.mark({ id, action: 'undo' })).rejects.toThrow('Only an owner');
    await expect(barber.move({ id, employee_id: barber.id, starts_at: shop.at('10:00') })).rejects.toThrow(
      'cannot be moved',
    );
    await expect(barber.noShow({ id: `${id}` })).rejects.toThrow('cannot become');
  });

  it('lets only an owner enter or move a visit to more than 24 hours ago', async () => {
    const barber = await shop.newBarber();
    const at = (time) => walkIn(barber, shop.at(time, -1), { outside_hours: true });
    await expect(barber.enter(at('11:00'))).rejects.toThrow('Only an owner');

    const { id } = await barber.enter(at('13:00'));
    await expect(barber.move({ id, ...at('11:00') })).rejects.toThrow('Only an owner');
    await shop.owner.move({ id, ...at('11:00') });
    expect(await shop.owner.enter(at('09:00'))).toMatchObject({ state: 'confirmed' });
  });

  it('stays off once the owner has turned it off', async () => {
    await shop.owner.saveSettings({ ...shopSettings, books_locked: false });
    await shop.owner.saveSettings(shopSettings);
    const barber = await shop.newBarber();
    const { id, customer_id } = await barber.enter(
      walkIn(barber, shop.at('10:00', -2), { outside_hours: true }),
    );
    await barber.mark({ id, action: 'complete' });

    await barber.amend({ id, price: 5 });
    expect((await barber.customer({ id: customer_id })).visits).toMatchObject([{ price: 5 }]);
  });
}

export function chairAcceptance(shop): void {
  const today = (time) => shop.at(time, 0);
  const reread = async ({ customer_id: id }) => (await shop.owner.customer({ id })).visits[0];

  it.each([
    ['noShow', '11:50', '11:50'],
    ['noShow', '11:40', '11:50'],
    ['noShow', '12:00', '12:00'],
    ['complete', '12:00', '12:00'],
  ])(
    'after %s gives a walk-in the chair at %s, and takes it back by an undo',
    async (action, start, end) => {
      const barber = await shop.newBarber();
      const first = await barber.enter(walkIn(barber, today('11:50')));
      await expect(barber.enter(walkIn(barber, today(start)))).rejects.toThrow('taken');
      await barber.mark({ id: first.id, action });
      const second = await barber.enter(walkIn(barber, today(start)));
      expect(await reread(first)).toMatchObject({ ends_at: today(end), cleanup_minutes: 0, price: 20.1 });

      await expect(barber.mark({ id: first.id, action: 'undo' })).rejects.toThrow('taken');
      await barber.mark({ id: second.id, action: 'cancel' });
      await barber.mark({ id: first.id, action: 'undo' });
      expect(await reread(first)).toEqual(first);
    },
  );

  it('changes services, length and price, but never into another visit', async () => {
    const barber = await shop.newBarber();
    const access = await book(shop, barber, '10:00', 'longer@example.com');
    const { id } = access;
    await barber.enter(walkIn(barber, shop.at('11:00')));
    await barber.amend({ id, service_ids: [1, 2] });
    await expect(barber.amend({ id, minutes: 51, price: 1 })).rejects.toThrow('taken');
    expect(await shop.guest.visit(access)).toMatchObject({ ends_at: shop.at('10:50'), price: 30.3 });
    expect((await shop.mail.next('longer@example.com', 'Changed')).text).toContain('Cut + Beard');

    const timesFor = (order) => barber.deskTimes({ employee_id: barber.id, date: shop.date(), ...order });
    expect(await timesFor({ visit_id: id })).toContain(shop.at('10:00'));
    expect(await timesFor({ service_ids: [1] })).not.toContain(shop.at('10:00'));
    await completed(shop, barber, '09:00');
    await expect(barber.enter(walkIn(barber, today('09:00')))).rejects.toThrow('taken');
  });

  it('applies the same rules to slots: blocked times, and no cancellation after the start', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const employee_id = barber.id;
    await barber.addBlock({ employee_id, starts_at: today('14:30'), ends_at: today('23:59') });
    await expect(user.book({ employee_id, starts_at: today('14:00') })).rejects.toThrow(
      'This slot is taken.',
    );
    const slotsOn = (date) => user.slots({ employee_id: `${employee_id}`, date });
    expect(await slotsOn(shop.date(0))).toMatchObject([{ starts_at: today('13:00') }]);
    expect([(await slotsOn('0001-01-01')).length, (await slotsOn('9999-12-31')).length]).toEqual([0, 24]);

    const { id } = await user.book({ employee_id, starts_at: today('13:00') });
    await shop.pass(65 * minuteMs);
    await expect(user.cancel({ id: `${id}` })).rejects.toThrow('has begun');
    await expect(user.withdraw({ id })).rejects.toThrow('has begun');
    await barber.cancel({ id: `${id}` });
  });
}
