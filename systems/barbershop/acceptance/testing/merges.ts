import { beforeAll, expect, it } from 'vitest';
import { shopSettings, visitorAt } from '../../testing/managed-shop.ts';
import { book, hold, storedText, walkIn } from '../../testing/steps.ts';
import { transferAt } from '../../testing/transfer/steps.ts';

export function mergeAcceptance(shop): void {
  beforeAll(() => shop.owner.saveSettings({ ...shopSettings, country: 'DE' }));

  const desk = {
    transfer: () => transferAt(shop.gateway, shop.owner.headers),
    idOf: async (text) => (await shop.owner.customers({ text }))[0].id,
    async merge(id, other_id) {
      const { access } = await shop.owner.previewMerge({ id, other_id });
      return shop.owner.mergeCustomers({ id, other_id, known_access: access });
    },
  };
  for (const suite of [offers, access, mergedImports, openShop]) suite(shop, desk);
}

function offers(shop, { transfer, idOf, merge }): void {
  it('offers to merge a phone regular who has confirmed, and keeps their notes and series', async () => {
    const barber = await shop.newBarber();
    await transfer().store('customers', ['name,phone,notes', 'Tom Müller,49 171 3920001,No dye']);
    const id = await idOf('Tom');
    const first = await barber.enter(
      walkIn(barber, shop.at('09:00'), { customer: undefined, customer_id: id }),
    );
    await barber.bookSeries({ id: first.id, every_weeks: 1, count: 1 });

    const guest = { name: 'Tom Mueller', email: 'tom@example.com' };
    await hold(shop, barber, '11:00', guest.email, { guest, phone: '0171/3920001' });
    expect((await barber.customer({ id })).merge_candidates).toEqual([]);
    const { access: link } = await shop.mail.next(guest.email, 'Please confirm');
    await shop.guest.accept(link);
    const [other] = (await barber.customer({ id })).merge_candidates;
    expect(await barber.duplicates()).toMatchObject([[{ id }, other]]);

    await expect(barber.mergeCustomers({ id, other_id: other.id })).rejects.toThrow(guest.email);
    await merge(id, other.id);

    const merged = await barber.customer({ id });
    expect(merged).toMatchObject({
      email: guest.email,
      notes: 'No dye\nTom Mueller',
      merge_candidates: [],
    });
    expect(merged.visits.map((visit) => visit.series_id).sort()).toEqual([first.id, first.id, null]);
    expect((await shop.guest.visit(link)).customer_id).toBe(id);
  });

  it('offers the merge after an edit that makes two records equal', async () => {
    await transfer().store('customers', ['name,phone', 'Eve Rue,0221 4710001', 'Eva Rue,0221 4710001']);
    const path = `/booking/desk/customers/${await idOf('Eva')}`;
    const rename = (name) => shop.owner.ask('PUT', path, { name, phone: '+492214710001', notes: '' });

    expect((await rename('Evi Rue')).status).toBe(204);
    expect((await rename('Eve Rue')).body.merge_candidates).toMatchObject([{ phone: '0221 4710001' }]);
  });

  it('finds names and the starts of phone numbers in other spellings', async () => {
    await transfer().store('customers', [
      'name,phone',
      'Jörg Maaß,49 152 28817001',
      'Al Baer,0176 04069001',
    ]);
    const textsByName = {
      'Jörg Maaß': ['joerg maass', 'Jorg', '0152', '0152 28817001'],
      'Al Baer': ['Bär', '+49 176', '0049176'],
    };

    for (const [name, texts] of Object.entries(textsByName)) {
      for (const text of texts)
        expect(await shop.owner.customers({ text }), text).toMatchObject([{ name }]);
    }
  });
}

function access(shop, { idOf, merge }): void {
  async function rememberedGuest(barber, time, email) {
    const link = await book(shop, barber, time, email);
    let cookie = '';
    const keepCookie = async (url, init) => {
      const response = await fetch(url, init);
      cookie ||= response.headers.getSetCookie()[0].split(';')[0];
      return response;
    };
    const device = visitorAt(shop.gateway, async () => ({ cookie }), keepCookie);
    await device.rememberGuest(link);
    return { link, device, id: await idOf(email) };
  }

  it('ends the links and devices of a dropped address, and keeps those of the other', async () => {
    const barber = await shop.newBarber();
    const kept = await rememberedGuest(barber, '09:00', 'kept@example.com');
    const dropped = await rememberedGuest(barber, '11:00', 'dropped@example.com');
    const atDesk = await barber.enter(walkIn(barber, shop.at('13:00')));

    await merge(kept.id, dropped.id);
    await merge(atDesk.customer_id, kept.id);

    await expect(shop.guest.visit(dropped.link)).rejects.toThrow('not found');
    expect((await dropped.device.regular()).regular).toBeNull();
    expect((await shop.guest.visit(kept.link)).customer_id).toBe(atDesk.customer_id);
    expect((await kept.device.regular()).regular.name).toBe('Walk-in');
  });

  it('keeps the block of a dropped address until the merged customer is unblocked', async () => {
    const barber = await shop.newBarber();
    await book(shop, barber, '09:00', 'rude@example.com');
    await book(shop, barber, '10:00', 'polite@example.com');
    await shop.owner.blockCustomer({ id: await idOf('rude@') });

    const merged = await merge(await idOf('polite@'), await idOf('rude@'));
    expect(merged.is_blocked).toBe(true);
    await expect(book(shop, barber, '11:00', 'rude@example.com')).rejects.toThrow('online');

    await shop.owner.unblockCustomer(merged);
    await book(shop, barber, '13:00', 'rude@example.com');
  });

  it('names the account that gains access, and waits for the hold of a dropped address', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    await user.reserve(walkIn(barber, shop.at('09:00')));
    const held = await hold(shop, barber, '11:00', 'typed@example.com');
    const pair = { id: held.customer_id, other_id: user.id };

    await expect(barber.previewMerge(pair)).rejects.toThrow('A time is held');
    await barber.mark({ id: held.id, action: 'confirmHold' });
    expect(await barber.previewMerge(pair)).toMatchObject({
      account: { username: user.username },
      dropped_email: 'typed@example.com',
      visit_count: 2,
    });

    await merge(pair.id, pair.other_id);
    expect((await user.myVisits()).visits).toHaveLength(2);
  });
}

function openShop(shop): void {
  it('names an uninvited barber who can read the merged record', async () => {
    const barber = await shop.newBarber();
    await shop.owner.authen.setMode({ mode: 'open' });
    const stranger = await shop.newUser({ last_name: 'Strange', user_type: 'employee' });
    const week = { mon: [['09:00', '17:00']] };
    const hours = { time_zone: 'UTC', slot_minutes: 30, price: 25, week };
    await shop.owner.ask('POST', `/booking/barbers/${stranger.id}/hours`, { hours });

    const known = await barber.enter(walkIn(barber, shop.at('09:00')));
    const typed = await stranger.enter(walkIn(stranger, shop.at('09:00', 0), { outside_hours: true }));
    const preview = await barber.previewMerge({ id: known.customer_id, other_id: typed.customer_id });

    expect(preview.uninvited_barbers).toEqual([expect.stringContaining('Strange')]);
  });
}

function mergedImports(shop, { transfer, idOf, merge }): void {
  it('gives a dropped address no access when an earlier export is imported', async () => {
    const barber = await shop.newBarber();
    const { customer_id: id } = await barber.enter(walkIn(barber, shop.at('09:00')));
    const file = ['name,email,email_unconfirmed,customer_number', 'Pia Sorrel,stranger@example.com,yes,8'];
    await transfer().store('customers', file);
    await transfer().store(
      'appointments',
      [`${file[0]},start,service`, `${file[1]},${shop.at('11:00')},Cut`],
      {
        answers: { 'barber:': `${barber.id}` },
      },
    );
    await merge(id, await idOf('Sorrel'));

    expect(await transfer().store('customers', file)).toMatchObject({ known: 1 });
    expect((await barber.customer({ id })).email).toBeNull();
  });

  it('adds nothing for the same files after merges, and deletes the former details too', async () => {
    const barber = await shop.newBarber();
    const people = [
      'Bob Vetch,,,',
      'Robert Vetch,rob.vetch@example.com,,7',
      'Bobby Vetch,b.vetch@example.com,0221 4710009,',
    ];
    const files = {
      customers: ['name,email,phone,customer id', ...people],
      appointments: [
        'name,email,phone,customer id,start,service',
        ...people.map((person, index) => `${person},${shop.at('09:00', -1 - index)},Cut`),
      ],
    };
    const choices = { answers: { 'barber:': `${barber.id}` } };
    for (const [kind, file] of Object.entries(files)) await transfer().store(kind, file, choices);
    const exportedBefore = await transfer().exported();

    await merge(await idOf('Robert'), await idOf('Bobby'));
    const { id } = await merge(await idOf('Bob Vetch'), await idOf('Robert'));

    for (const [kind, file] of [files, exportedBefore].flatMap(Object.entries)) {
      const outcome = await transfer().store(kind, file, choices);
      expect(outcome, kind).toMatchObject({ added: 0, extended: 0, rejected: [] });
    }

    await shop.owner.eraseGuest({ id });
    expect(await storedText(shop)).not.toMatch(/vetch/i);
  });
}
