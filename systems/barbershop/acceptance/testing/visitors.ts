import { expect, it, onTestFinished } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import { shopSettings } from '../../testing/managed-shop.ts';
import { book, completed, dayMs, hold, storedText, verify } from '../../testing/steps.ts';

async function openChat(user, barber) {
  const { body } = await user.ask('POST', `/chat/chats/start?employee_id=${barber.id}`);
  const chatter = new RecordingChatClient(body.connect_url, await user.headers());
  onTestFinished(() => chatter.socket.terminate());
  await chatter.hears('has joined');
  return chatter;
}

export function visitorLimitAcceptance(shop): void {
  it('bounds the time that one network address or one account books, by every route', async () => {
    const barber = await shop.newBarber();
    const long = (days) => ({
      employee_id: barber.id,
      service_ids: Array(8).fill(1),
      starts_at: shop.at('01:00', days),
    });
    const first = await shop.newUser({}, '2001:db8::1');
    const second = await shop.newUser({}, '2001:db8:0:ff::2');
    for (const days of [300, 301, 302, 303]) await first.reserve(long(days));

    const elsewhere = { headers: { 'x-forwarded-for': '192.0.2.77' } };
    const guest = { name: 'G', email: 'filler@example.com' };
    for (const attempt of [
      () => second.reserve(long(304)),
      () => second.book(long(304)),
      () => shop.guestFrom('2001:db8::3').reserve({ ...long(304), guest }),
      () => first.reserve({ ...long(304), for_name: 'Twin' }, elsewhere),
    ])
      await expect(attempt()).rejects.toThrow('16 hours');

    await second.reserve(long(304), { headers: { 'x-forwarded-for': '2001:db8:0:100::2' } });
    await barber.enter({ ...long(305), customer_id: first.id });
    for (const user of [first, second]) await shop.owner.blockCustomer({ id: user.id });
  });

  it("bounds a customer's chat for the day, and keeps their messages in order", async () => {
    const barber = await shop.newBarber();
    // The bound also holds for an account from before the shop was managed.
    const setMode = (mode) => shop.app.database('authen').updateTable('shop').set({ mode }).execute();
    await setMode('open');
    const user = await shop.newUser({ last_name: 'Early' });
    await setMode('managed');

    const chatter = await openChat(user, barber);
    for (let index = 0; index < 7; index++) chatter.say(`${index}.`.padEnd(15_000, 'x'), `${index}`);
    await chatter.hears('too much today');
    await chatter.reaches(6);

    expect(chatter.messages.map(({ id }) => id).join('')).toBe('012345');
    expect((await user.ask('POST', `/chat/chats/start?employee_id=${barber.id}`)).status).toBe(429);
    await shop.pass(dayMs);
    await openChat(user, barber);
  });

  it("lists a customer's message above later notices, if asked to", async () => {
    const barber = await shop.newBarber();
    const writer = await shop.newUser();
    const booker = await shop.newUser();
    const chatter = await openChat(writer, barber);
    chatter.say('Running late');
    await chatter.hears('Running late');
    await writer.book({ employee_id: barber.id, starts_at: shop.at('14:00', 0) });
    await booker.book({ employee_id: barber.id, starts_at: shop.at('15:00', 0) });

    const overview = async (query) => (await barber.ask('GET', `/chat/chats/overview${query}`)).body;
    await expect.poll(async () => (await overview('')).map(({ unread }) => unread).sort()).toEqual([2, 3]);
    expect(await overview('?notices=skip')).toMatchObject([
      { unread: 1, last: { seq: 1, text: 'Running late' } },
      { unread: 0 },
    ]);
  });

  it('blocks a customer, cancels only the chosen bookings of others, and unblocks them', async () => {
    const { owner, at } = shop;
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const order = (time) => ({ employee_id: barber.id, service_ids: [1], starts_at: at(time) });
    await user.reserve({ ...order('09:00'), phone: '555 0101' });
    await user.reserve({ ...order('10:00'), for_name: 'Child' });
    const guest = await shop.guest.visit(await book(shop, barber, '11:00', 'prank@example.com'));

    const blocked = await owner.blockCustomer({ id: user.id });
    const calls = [{ phone: '555 0101' }];
    expect(blocked).toMatchObject({
      to_phone: calls,
      collisions: [{ customer: 'Child', state: 'confirmed' }],
    });
    expect((await owner.customer({ id: user.id })).is_blocked).toBe(true);
    const cancel_ids = [blocked.collisions[0].id, guest.id];
    expect(await owner.blockCustomer({ id: user.id, cancel_ids })).toMatchObject({
      to_phone: calls,
      collisions: [],
    });
    await owner.blockCustomer({ id: (await hold(shop, barber, '12:00', 'prank@example.com')).customer_id });
    await owner.blockCustomer({ id: guest.customer_id, cancel_upcoming: false });
    const { visits } = await owner.calendar({ from: shop.date() });
    expect(visits.map(({ state }) => state)).toEqual(['cancelled', 'cancelled', 'confirmed']);
    for (const attempt of [
      user.book,
      user.reserve,
      () => hold(shop, barber, '13:00', 'prank+2@example.com'),
    ])
      await expect(attempt(order('13:00'))).rejects.toThrow('cannot be booked online');

    await owner.unblockCustomer({ id: user.id });
    await user.book(order('13:00'));
  });

  it.each(['the owner lifts it', 'a year has passed'])(
    'keeps a block after a deletion until %s',
    async (end) => {
      const barber = await shop.newBarber();
      const email = `gone${barber.id}@example.com`;
      const access = await book(shop, barber, '09:00', email);
      await shop.owner.blockCustomer({ id: (await shop.guest.visit(access)).customer_id });
      await shop.guest.forgetGuest(access);
      await expect(hold(shop, barber, '10:00', email)).rejects.toThrow('cannot be booked online');
      expect(await storedText(shop)).not.toContain(email);

      if (end === 'a year has passed') await shop.pass(366 * dayMs);
      else {
        const { customer_id: id } = await completed(shop, barber, '08:00', {
          customer: { name: 'G', email },
        });
        expect((await shop.owner.customer({ id })).is_blocked).toBe(true);
        await shop.owner.unblockCustomer({ id });
      }
      await book(shop, barber, '10:00', email);
    },
  );

  it('tells a customer the names of themselves and the staff only', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const other = await shop.newUser();
    for (const [caller, { id }] of [
      [user, user],
      [user, barber],
      [barber, other],
    ])
      await caller.authen.check({ user_id: `${id}` });
    await expect(user.authen.check({ user_id: `${other.id}` })).rejects.toThrow('User not found.');
  });
}

export function familyAcceptance(shop): void {
  it("keeps each family member's name, phone and notes, and lets the parent manage all", async () => {
    const barber = await shop.newBarber();
    const email = 'lind@example.com';
    const as = (name, phone) => ({ guest: { name, email }, phone });
    await book(shop, barber, '08:00', email, as('eva  LIND', '1'));
    const son = await shop.guest.visit(await book(shop, barber, '09:00', email, as('Max Lind', '2')));
    await barber.saveCustomer({ ...(await barber.customer({ id: son.customer_id })), notes: 'Fidgets' });

    const eva = await shop.newUser({ first_name: 'Eva', last_name: 'Lind' });
    await verify(shop, eva, email);
    await book(shop, barber, '10:00', email, as('Ida Lind', '3'));
    for (const [time, for_name, phone] of [
      ['11:00', 'max lind', ''],
      ['12:00', 'Pia Lind', '4'],
    ])
      await eva.reserve({
        employee_id: barber.id,
        service_ids: [1],
        starts_at: shop.at(time),
        for_name,
        phone,
      });

    const family = await barber.customers({ text: email });
    expect(family.sort((one, other) => one.name.localeCompare(other.name))).toMatchObject([
      { id: eva.id, name: 'Eva Lind', phone: '1', notes: '' },
      { name: 'Ida Lind', phone: '3', notes: '' },
      { name: 'Max Lind', phone: '2', notes: 'Fidgets' },
      { name: 'Pia Lind', phone: '4', notes: '' },
    ]);
    expect((await eva.myVisits()).visits).toHaveLength(5);
    const neighbour = await shop.newUser();
    await verify(shop, neighbour, 'l.ind@example.com');
    await expect(neighbour.withdraw({ id: son.id })).rejects.toThrow('not found');
    await eva.withdraw({ id: son.id });
    expect((await shop.mail.next(email, 'Cancelled')).text).toMatch(/^Hello Eva Lind,.*For Max Lind/s);
    const lastNotice = async () => (await eva.ask('GET', '/chat/chats/overview')).body[0]?.last?.text;
    await expect.poll(lastNotice).toContain('Appointment cancelled');
  });

  it('keeps a child who first came as a guest with a parent whose address changes', async () => {
    const barber = await shop.newBarber();
    const parent = await shop.newUser();
    await book(shop, barber, '09:00', 'oldhome@example.com');
    await verify(shop, parent, 'oldhome@example.com');
    const order = { employee_id: barber.id, service_ids: [1], starts_at: shop.at('10:00') };
    const { customer_id: id } = await parent.reserve({ ...order, for_name: 'Gus Guest' });

    await verify(shop, parent, 'newhome@example.com');
    expect((await parent.myVisits()).visits).toHaveLength(2);
    expect((await barber.customer({ id })).email).toBe('newhome@example.com');
  });
}

export function phoneAcceptance(shop): void {
  it("finds a customer by any spelling of their number in the shop's country", async () => {
    const { owner } = shop;
    await expect(owner.saveSettings({ ...shopSettings, country: 'UK' })).rejects.toThrow('such as GB');
    await owner.saveSettings({ ...shopSettings, country: 'GB' });
    await owner.saveSettings(shopSettings);
    const barber = await shop.newBarber();
    await completed(shop, barber, '08:00', { customer: { name: 'Here', phone: '07700 900456' } });
    await completed(shop, barber, '09:00', { customer: { name: 'Abroad', phone: '+49 7700 900456' } });

    for (const text of ['+44 7700 900456', '0044 (0)7700-900456', '07700900456'])
      expect(await barber.customers({ text })).toMatchObject([{ name: 'Here' }]);
  });
}
