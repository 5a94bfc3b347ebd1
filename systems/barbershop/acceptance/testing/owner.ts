import { randomBytes } from 'node:crypto';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { demo } from '../../demo/demo.ts';
import { allDayWorkingHours } from '../../testing/booking.ts';
import { parseCalendar } from '../../testing/mail-server.ts';
import { accountOf, password, shopSettings, tokenIn } from '../../testing/managed-shop.ts';
import { book, walkIn } from '../../testing/steps.ts';

/** Selects one barber's appointments, because the series of earlier tests reach into the same days. */
async function visitsOf(barber, viewer, date) {
  const { visits } = await viewer.calendar({ from: date });
  return visits.filter(({ employee_id }) => employee_id === barber.id);
}

export function accessAcceptance(shop): void {
  it('refuses uninvited barbers, short passwords, direct ratings and the slow route', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const signUp = await shop.guest.ask('POST', '/authen/authen/signup', {
      ...accountOf('x'),
      password: '1',
      last_name: 'x'.repeat(65),
      type: 'employee',
    });
    expect([signUp.status, Object.keys(signUp.body)]).toEqual([400, ['password', 'last_name', 'type']]);
    expect(
      await user.ask('POST', '/authen/authen/password', { password, new_password: '1234567' }),
    ).toEqual({ status: 400, body: { new_password: ['Ensure this field has at least 8 characters.'] } });

    const rating = `/authen/users/patch/rating?user_id=${barber.id}&new_rating=1`;
    expect((await user.ask('PATCH', rating)).status).toBe(403);
    expect((await shop.owner.ask('PATCH', rating)).status).toBe(200);
    expect((await user.ask('GET', '/authen/utilities/sleepy')).status).toBe(403);
  });

  it('admits one barber for each invitation that is neither revoked nor expired', async () => {
    const { authen } = shop.owner;
    const join = (username, link) =>
      shop.guest.authen.join({ ...accountOf(username), token: tokenIn(link) });
    await authen.invite({ email: 'new@example.com' });
    const mailed = await shop.mail.next('new@example.com', 'Join the team');
    await expect(join('olga', mailed)).rejects.toThrow('already exists');
    const outcomes = await Promise.allSettled([join('one', mailed), join('two', mailed)]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);

    const revoked = await authen.invite({});
    const old = await authen.invite({});
    await authen.revokeInvitation((await authen.team()).invitations[0]);
    await expect(join('three', revoked)).rejects.toThrow('expired');
    await shop.pass(8 * 86_400_000);
    await expect(join('four', old)).rejects.toThrow('expired');
  });
}

export function overlapAcceptance(shop): void {
  it.each([
    ['midnight', '2097-01-07', '2097-01-07T23:00Z', 24],
    ['the start of summer time', '2097-03-31', '2097-03-31T01:00Z', 23],
    ['the end of summer time', '2097-10-27', '2097-10-27T01:00Z', 25],
  ])('lets no concurrent bookings or moves overlap across %s', async (_, from, instant, hourCount) => {
    const { owner, guest } = shop;
    const keep_ids = Array.from({ length: 500 }, (_, index) => index + 1);
    await owner.saveSettings({ ...shopSettings, time_zone: 'Europe/Berlin', keep_ids });
    onTestFinished(() => owner.saveSettings({ ...shopSettings, keep_ids }));
    const barber = await shop.newBarber({ time_zone: 'Europe/Berlin' });
    const user = await shop.newUser();
    const employee_id = barber.id;
    const at = (minutes) => new Date(Date.parse(instant) + minutes * 60_000).toISOString();
    expect((await guest.times({ employee_id, service_ids: [1], from })).days[0].times).toHaveLength(
      hourCount,
    );

    const { id, ends_at } = await user.reserve({ employee_id, service_ids: [1, 2], starts_at: at(-20) });
    expect(ends_at).toBe(at(30));
    await expect(barber.enter(walkIn(barber, at(39), { outside_hours: true }))).rejects.toThrow('taken');
    const outcomes = await Promise.allSettled(
      [-300, -75, -60, -35, 0, 40, 60, 85, 240, 420].flatMap((minutes) => [
        user.reschedule({ id, employee_id, starts_at: at(minutes) }),
        user.book({ employee_id, starts_at: at(minutes) }),
        user.reserve({ employee_id, service_ids: [2], starts_at: at(minutes + 5) }),
        barber.enter(walkIn(barber, at(minutes))),
      ]),
    );

    expect(outcomes.filter(({ reason }) => reason?.httpStatus === 500)).toEqual([]);
    const rows = await shop.app
      .database('booking')
      .selectFrom('appointments')
      .selectAll()
      .where('employee_id', '=', employee_id)
      .orderBy('starts_at_ms')
      .execute();
    expect(rows.length).toBeGreaterThan(2);
    for (const [index, next] of rows.slice(1).entries())
      expect(next.starts_at_ms).toBeGreaterThanOrEqual(rows[index].ends_at_ms + rows[index].cleanup_ms);
  });
}

export function changeAcceptance(shop): void {
  it.each(['saveHours', 'addBlock', 'saveService', 'removeService', 'depart'])(
    '%s lists the bookings that it collides with, and cancels only chosen ones',
    async (operation) => {
      const { owner, at } = shop;
      const barber = await shop.newBarber();
      await owner.saveService({
        name: operation,
        minutes: 30,
        cleanup_minutes: 0,
        price: 5,
        barber_ids: null,
      });
      const service = (await owner.shop()).services.at(-1);
      const enter = async (time) =>
        (await owner.enter(walkIn(barber, at(time), { service_ids: [service.id] }))).id;
      const change = {
        saveHours: { id: barber.id, hours: { ...allDayWorkingHours, week: {} } },
        addBlock: { employee_id: null, starts_at: at('00:00'), ends_at: at('23:00') },
        saveService: { ...service, price: 99, barber_ids: [] },
        removeService: service,
        depart: { id: barber.id },
      }[operation];

      const first = await enter('10:00');
      expect(await owner[operation](change)).toMatchObject({
        is_saved: false,
        collisions: [{ id: first }],
      });
      const second = await enter('11:00');
      expect((await owner[operation]({ ...change, cancel_ids: [first] })).collisions).toHaveLength(2);
      expect(
        (await owner[operation]({ ...change, cancel_ids: [first], keep_ids: [second] })).is_saved,
      ).toBe(true);

      expect((await owner.calendar({ from: shop.date() })).visits).toMatchObject([
        { state: 'cancelled' },
        { state: 'confirmed', price: 5 },
      ]);
      await expect(enter('12:00')).rejects.toThrow(/outside|not offer|not found/);
      expect((await barber.ask('GET', '/booking/blocks')).status).toBe(operation === 'depart' ? 401 : 200);
    },
  );

  it('applies the notice, the horizon and manual confirmation to both ways of booking', async () => {
    const { owner, at } = shop;
    await owner.saveSettings({
      ...shopSettings,
      notice_minutes: 120,
      horizon_days: 3,
      auto_confirm: false,
    });
    onTestFinished(() => owner.saveSettings(shopSettings));
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const choice = { employee_id: barber.id, service_ids: [1] };
    for (const book of [user.book, user.reserve]) {
      await expect(book({ ...choice, starts_at: at('13:00', 0) })).rejects.toThrow('120 minutes');
      await expect(book({ ...choice, starts_at: at('00:00', 4) })).rejects.toThrow('3 days');
    }
    const { days } = await user.times({ ...choice, from: shop.date(0) });
    expect(days.map(({ times }) => times.length)).toEqual([9, 24, 24, 24, 0, 0, 0]);

    const { id, state } = await user.reserve({ ...choice, starts_at: at('10:00') });
    expect(state).toBe('requested');
    await user.reschedule({ ...choice, id, starts_at: at('15:00') });
    await owner.mark({ id, action: 'confirm' });
    const notices = () => shop.app.database('chat').selectFrom('messages').select('text').execute();
    await expect
      .poll(notices)
      .toContainEqual({ text: `Appointment confirmed: ${shop.date()} 15:00 (UTC).` });
  });
}

export function deskAcceptance(shop): void {
  it('keeps names and notes as text in the search, the CSV file and a revocable feed', async () => {
    const barber = await shop.newBarber();
    const name = '=José; "O\'Neil", <b>';
    const note = 'one\nEND:VEVENT\nBEGIN:VEVENT';
    await barber.enter(
      walkIn(barber, shop.at('10:00'), { customer: { name, phone: '+1 555 01-23' }, note }),
    );
    for (const text of ['oneil jose', '5550123'])
      expect(await barber.customers({ text })).toMatchObject([{ name }]);

    const csv = await shop.owner.exportVisits({ from: shop.date(), to: shop.date() });
    expect(parse(await csv.text(), { columns: true })).toMatchObject([
      { customer: `'${name}`, note, currency: 'EUR' },
    ]);

    const url = (await barber.renewFeed({ id: barber.id })).url.replace(
      'https://shop.example',
      shop.gateway,
    );
    expect(parseCalendar(await (await fetch(url)).text())).toMatchObject([
      { summary: `${name}: Cut`, description: note },
    ]);
    await barber.revokeFeed({ id: barber.id });
    expect((await fetch(url)).status).toBe(404);
  });

  it('ends the links to a mistyped address when the staff correct it', async () => {
    const barber = await shop.newBarber();
    const visit = await barber.enter(
      walkIn(barber, shop.at('10:00'), { customer: { name: 'T', email: 'tpyo@example.com' } }),
    );
    const wrong = await shop.mail.next('tpyo@example.com', 'Booked');
    await barber.saveCustomer({ id: visit.customer_id, name: 'T', email: 'typo@example.com', notes: '' });
    await expect(shop.guest.visit(wrong.access)).rejects.toThrow('not found');
    expect(await shop.guest.visit((await shop.mail.next('typo@example.com', 'Booked')).access)).toEqual(
      visit,
    );
  });

  it('counts a moved appointment only for its new barber and day', async () => {
    const { owner, at } = shop;
    const one = await shop.newBarber();
    const other = await shop.newBarber();
    const { id } = await owner.enter(walkIn(one, at('10:00')));
    await owner.ask('POST', '/analytics/etl/run');
    await owner.move({ id, employee_id: other.id, starts_at: at('09:00', 0) });
    await owner.mark({ id, action: 'complete' });
    await owner.addBlock({ employee_id: other.id, starts_at: at('20:00', 0), ends_at: at('08:00', 1) });
    await owner.ask('POST', '/analytics/etl/run');

    const daysOf = async (barber) => (await owner.ask('GET', `/analytics/barbers/${barber.id}`)).body.days;
    expect([await daysOf(one), await daysOf(other)]).toMatchObject([
      [],
      [{ date: shop.date(0), revenue: 20.1, customers: 1 }],
    ]);

    const inZone = (zone) => owner.ask('GET', `/analytics/barbers/${other.id}?time_zone=${zone}`);
    expect((await inZone('Pacific/Honolulu')).body.days[0]).toMatchObject({
      date: shop.date(-1),
      revenue: 20.1,
    });
    expect([(await inZone("Mars'")).status, (await inZone('europe/kyiv')).status]).toEqual([400, 200]);

    // Neither the days before a barber joined nor their later hours count.
    const range = { from: shop.date(-5), to: shop.date(0) };
    await shop.nextDay();
    await other.saveHours({ id: other.id, hours: { ...allDayWorkingHours, week: {} } });
    expect(await other.report(range)).toMatchObject({
      services: [{ name: 'Cut', completed: 1 }],
      barbers: [{ open_minutes: 1_200, booked_minutes: 40, revenue: [{ amount: 20.1 }] }],
    });
  });
}

export function modeAcceptance(shop): void {
  it.each([
    ['delete-account', 'prepare'],
    ['deactivate', 'run'],
  ])('refuses a step %s that a gateway in lab mode sends without a token', async (action, phase) => {
    const user = await shop.newUser();
    const id = randomBytes(16).toString('hex');
    const step = { coordinator: 'test', log: id, id, step: 'authen', action, phase };
    const response = await fetch(`${shop.app.address('authen')}/_holdfast/participant/v1`, {
      method: 'POST',
      headers: { 'x-holdfast-key': shop.app.clusterKey },
      body: JSON.stringify({ ...step, input: { userId: user.id }, mayRefuse: true }),
    });
    expect(await response.text()).toMatch(/refused.*deletes no account without a token/);
  });

  it('erases the appointments of a barber who deletes their account in an open shop', async () => {
    const barber = await shop.newBarber();
    const calendar = async () => (await shop.owner.calendar({ from: shop.date() })).visits;
    const ofOtherBarbers = await calendar();
    await book(shop, barber, '10:00', 'left@example.com');
    await shop.owner.authen.setMode({ mode: 'open' });
    await barber.ask('DELETE', `/accounts/${barber.id}?mode=saga`);
    expect((await shop.mail.next('left@example.com', 'Cancelled')).event.method).toBe('CANCEL');
    expect(await calendar()).toEqual(ofOtherBarbers);
  });

  it('hides customers from an uninvited barber, who is locked out with the demo at the switch', async () => {
    const { owner, guest } = shop;
    const barber = await shop.newBarber();
    const { id } = await owner.enter(walkIn(barber, shop.at('10:00')));
    await owner.authen.setMode({ mode: 'open' });
    const open = { last_name: 'Short', user_type: 'employee' };
    const stranger = await shop.newUser(open);
    const kept = await shop.newUser(open);
    const rosa = await shop.newUser({ ...open, username: 'rosa', password: 'barbershop' });
    const realAnna = await shop.newUser({ username: 'anna', last_name: 'Short' });
    expect([await stranger.customers({}), (await stranger.calendar({ from: shop.date() })).visits]).toEqual(
      [[], []],
    );

    await owner.authen.setMode({ mode: 'managed', keep_barber_ids: [kept.id, rosa.id] });
    const statusOf = async (user) => (await user.ask('GET', '/booking/appointments')).status;
    expect(await Promise.all([stranger, rosa, kept, realAnna].map(statusOf))).toEqual([401, 401, 200, 200]);
    await expect(guest.authen.signIn({ username: 'rosa', password: 'barbershop' })).rejects.toThrow(
      'Invalid',
    );
    expect(await guest.authen.barbers({})).toMatchObject([{ id: kept.id }]);
    expect(await visitsOf(barber, kept, shop.date())).toMatchObject([{ id }]);

    const printed = [];
    await demo({ addressOf: () => shop.gateway, print: (line) => printed.push(line) });
    expect(printed).toEqual([expect.stringContaining('managed')]);
  });
}
