import { expect, it } from 'vitest';
import { password } from '../../testing/managed-shop.ts';
import { book, verify, walkIn } from '../../testing/steps.ts';
import { reasonsOf, transferAt } from '../../testing/transfer/steps.ts';
import { roundTrip } from './round-trip.ts';

const header = 'start,customer,email,service,status';
const withBarber = ({ id }, choices = {}) => ({ answers: { 'barber:': `${id}` }, ...choices });

export function transferAcceptance(shop): void {
  const transfer = () => transferAt(shop.gateway, shop.owner.headers);
  for (const suite of [
    customerImports,
    visitImports,
    doubtfulImports,
    importedNotes,
    importedData,
    importedRegulars,
    roundTrip,
  ])
    suite(shop, transfer);
}

function customerImports(shop, transfer): void {
  it('stores nothing for a preview, and imports each member of a family once', async () => {
    const file = [
      'Name,Email,Phone,Notes',
      'Inés Quill,quill@example.com,0171 555,Short',
      'Tom Quill,quill@example.com,,Afraid of clippers',
      'ines quill,QUILL@example.com,,Short',
      'Uma Quill,quill at example.com,,',
    ];
    const { outcome } = await transfer().preview('customers', file);
    expect(outcome).toMatchObject({ added: 3, known: 1, unread_details: 1, rejected: [] });
    expect(await shop.owner.customers({ text: 'quill' })).toEqual([]);

    const twice = await Promise.all([1, 2].map(() => transfer().store('customers', file)));
    expect(twice.map(({ added }) => added).sort()).toEqual([0, 3]);
    expect(await shop.owner.customers({ text: 'quill' })).toMatchObject([
      { name: 'Inés Quill', phone: '0171 555', notes: 'Short' },
      { name: 'Tom Quill', phone: '', notes: 'Afraid of clippers' },
      { name: 'Uma Quill', email: null, notes: 'Email: quill at example.com' },
    ]);
  });

  it("adds to a known customer's record, and overwrites nothing", async () => {
    await transfer().store('customers', ['name,email,phone,notes', 'Vic Yarrow,vic@example.com,111,Fade']);
    const file = ['name,email,phone,notes', 'Vic Yarrow,vic@example.com,222,Pays cash'];

    expect(await transfer().store('customers', file)).toMatchObject({ added: 0, extended: 1 });
    expect(await transfer().store('customers', file)).toMatchObject({ extended: 0, known: 1 });
    expect(await shop.owner.customers({ text: 'yarrow' })).toMatchObject([
      { phone: '111', notes: 'Fade\nPays cash\n222' },
    ]);
  });

  it('gives an account nothing for an imported address that it has not verified', async () => {
    const user = await shop.newUser();
    await user.authen.setEmail({ email: 'claimed@example.com', password });
    const row = `${shop.at('10:00')},${user.username} Fernandez-Rodriguez,claimed@example.com,Cut,`;
    await transfer().store('appointments', [header, row], withBarber(await shop.newBarber()));

    expect((await user.myVisits()).visits).toEqual([]);
  });
}

function visitImports(shop, transfer): void {
  it('checks overlaps again when it stores, and lets cancelled visits overlap', async () => {
    const barber = await shop.newBarber();
    const file = [
      header,
      `${shop.at('09:00')},Early,,Cut,`,
      `${shop.at('09:15')},Overlapping,,Cut,`,
      `${shop.at('09:15')},Called off,,Cut,canceled`,
      `${shop.at('09:30')},Adjacent,,Cut,`,
      `${shop.at('11:35')},Overtaken,,Cut,`,
    ];
    const { outcome } = await transfer().preview('appointments', file, withBarber(barber));
    expect(reasonsOf(outcome)).toEqual(['3 overlaps_row']);

    const order = { employee_id: barber.id, service_ids: [1], customer: { name: 'Caller' } };
    await barber.enter({ ...order, starts_at: shop.at('11:00') });
    const stored = await transfer().store('appointments', file, withBarber(barber));

    expect(reasonsOf(stored)).toEqual(['3 overlaps_row', '6 overlaps_visit']);
    expect(stored).toMatchObject({ added: 3, new_customers: 3 });
    await expect(barber.enter({ ...order, starts_at: shop.at('09:30') })).rejects.toThrow('taken');
  });

  it('sends no mail, and reminds only if the owner asks', async () => {
    const barber = await shop.newBarber();
    const subjects = (name) => shop.mail.unreadBy(`${name}@example.com`);
    const fileOf = (name, time) => [header, `${shop.at(time)},${name},${name}@example.com,Cut,`];
    await transfer().store('appointments', fileOf('unreminded', '09:00'), withBarber(barber));
    await transfer().store(
      'appointments',
      fileOf('reminded', '10:00'),
      withBarber(barber, { sends_reminders: true }),
    );

    await shop.runJobs();
    expect(subjects('reminded')).toEqual([]);

    await shop.pass(2 * 86_400_000);
    await shop.mail.next('reminded@example.com', 'Reminder');
    expect(subjects('unreminded')).toEqual([]);
  });
}

function doubtfulImports(shop, transfer): void {
  it('gives the visits of an ambiguous name one separate record, also in a later file', async () => {
    await transfer().store('customers', ['customer id,name,phone', '1,Tim Aster,', '2,Tim Aster,404']);
    const file = [header, `${shop.at('09:00')},Tim Aster,,Cut,`, `${shop.at('10:00')},Tim Aster,,Cut,`];
    const choices = withBarber(await shop.newBarber());

    const first = await transfer().store('appointments', file, choices);
    expect(first).toMatchObject({ added: 2, ambiguous: 2, new_customers: 1 });
    const again = await transfer().store(
      'appointments',
      [...file, `${shop.at('11:00')},Tim Aster,,Cut,`],
      choices,
    );
    expect(again).toMatchObject({ known: 2, added: 1, new_customers: 0 });
  });

  it('returns the rejected rows with their cells, the upcoming ones first', async () => {
    const file = [
      'date,time,customer,service,price',
      `${shop.date(-5)},09:00,Past,Cut,dear`,
      `${shop.date()},early,Soon,Cut,20`,
    ];
    const answers = { 'barber:': `${shop.owner.id}`, time_zone: 'UTC' };

    expect((await transfer().store('appointments', file, { answers })).rejected).toMatchObject([
      { row: 3, code: 'bad_time', is_upcoming: true, cells: file[2].split(',') },
      { row: 2, code: 'bad_price', is_upcoming: false },
    ]);
  });
}

function importedNotes(shop, transfer): void {
  it('shows a customer only the column that the owner calls theirs, until the owner hides that', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    await verify(shop, user, 'noted@example.com');
    await user.reserve(walkIn(barber, shop.at('11:00'), { note: 'Typed online' }));
    const file = ['a,b,c,d,e,f', `${shop.at('09:00')},Ned,noted@example.com,Cut,Pays late,Short sides`];
    const columns = ['start', 'name', 'email', 'services', 'notes', 'customer_note'];
    await transfer().store('appointments', file, withBarber(barber, { columns }));

    const { visits } = await user.myVisits();
    expect(visits).toMatchObject([{ note: 'Short sides' }, { note: 'Typed online' }]);
    expect(JSON.stringify(visits)).not.toContain('Pays late');
    expect(await transfer().importedNotes()).toEqual({ count: 1 });

    await transfer().hideImportedNotes();
    expect(await transfer().importedNotes()).toEqual({ count: 0 });
    expect((await user.myVisits()).visits).toMatchObject([{ note: '' }, { note: 'Typed online' }]);
    const calendar = await barber.calendar({ from: shop.date() });
    expect(calendar.visits.find(({ id }) => id === visits[0].id).staff_note).toBe('Pays late\nShort sides');
  });
}

function importedRegulars(shop, transfer): void {
  it('gives the address in a later file to a customer who is known by phone', async () => {
    await transfer().store('customers', ['name,phone', 'Al Sorrel,301', 'Bo Sorrel,302']);
    await transfer().store('customers', ['name,phone,email', 'Al Sorrel,301,al@example.com']);
    const visits = [`${header},phone`, `${shop.at('09:00')},Bo Sorrel,bo@example.com,Cut,,302`];
    await transfer().store('appointments', visits, withBarber(await shop.newBarber()));

    expect(await shop.owner.customers({ text: 'sorrel' })).toMatchObject([
      { email: 'bo@example.com', notes: '' },
      { email: 'al@example.com', notes: '' },
    ]);
  });

  it('gives no address to an account with the same name and phone', async () => {
    const user = await shop.newUser();
    await user.reserve(walkIn(await shop.newBarber(), shop.at('09:00'), { phone: '303' }));
    const { name } = await shop.owner.customer({ id: user.id });
    await transfer().store('customers', ['name,phone,email', `${name},303,other@example.com`]);

    expect((await shop.owner.customer({ id: user.id })).email).toBeNull();
  });

  it('leaves a customer with imported appointments free to book online', async () => {
    const barber = await shop.newBarber();
    const rows = [7, 14, 21].map((day) => `${shop.at('09:00', day)},Gus Guest,standing@example.com,Cut,`);
    await transfer().store('appointments', [header, ...rows], withBarber(barber));

    const extra = await book(shop, barber, '11:00', 'standing@example.com');
    expect((await shop.guest.visit(extra)).state).toBe('confirmed');
  });
}

function importedData(shop, transfer): void {
  const visitOf = async (text) => {
    const [{ id }] = await shop.owner.customers({ text });
    return (await shop.owner.customer({ id })).visits[0];
  };

  it('adds nothing for the same file after a move, a cancellation and a deletion', async () => {
    const barber = await shop.newBarber();
    const file = [
      header,
      `${shop.at('09:00')},Mo Zinnia,,Cut,`,
      `${shop.at('10:00')},Cy Zinnia,,Cut,`,
      `${shop.at('10:00', -9)},Del Zinnia,del@example.com,Cut,done`,
    ];
    await transfer().store('appointments', file, withBarber(barber));

    await barber.move({ ...(await visitOf('mo zinnia')), starts_at: shop.at('09:00', 30) });
    await barber.mark({ ...(await visitOf('cy zinnia')), action: 'cancel' });
    await shop.owner.eraseGuest({ id: (await visitOf('del zinnia')).customer_id });

    expect(await transfer().store('appointments', file, withBarber(barber))).toMatchObject({
      known: 3,
      new_customers: 0,
    });
  });

  it("exports one person's data, and keeps only the books when imported people are deleted", async () => {
    const file = [
      'start,barber,customer,email,customer id,service,price,note',
      `${shop.at('10:00', -400)},Xavier Gone,Wilma Tansy,tansy@example.com,tansy-1,Cut,31,Tansy note`,
      `${shop.at('11:00', -400)},Xavier Gone,Her Son,tansy@example.com,tansy-2,Cut,12,`,
    ];
    await transfer().store('appointments', file, {
      answers: { 'barber:Xavier Gone': 'former' },
      completes_past: true,
    });
    await transfer().store('customers', ['name,email,language', 'Wilma Tansy,tansy@example.com,Deutsch']);
    const visit = await visitOf('wilma');
    expect(visit.barber).toBe('Xavier Gone');
    expect(await transfer().exportCustomer({ id: visit.customer_id })).toMatchObject({
      name: 'Wilma Tansy',
      language: 'de',
      customer_number: 'tansy-1',
      wants_rating_mails: true,
      visits: [{ barber: 'Xavier Gone', price: 31, note: '', staff_note: 'Tansy note' }],
    });

    for (const { id } of await shop.owner.customers({ text: 'tansy' })) await shop.owner.eraseGuest({ id });
    await transfer().forgetFormerBarber({ id: visit.employee_id });

    expect(JSON.stringify(await transfer().exported())).not.toMatch(/tansy|xavier/i);
    const { total } = await shop.owner.report({ from: shop.date(-400), to: shop.date(-400) });
    expect(total.revenue).toEqual([{ currency: 'EUR', amount: 43 }]);
  });
}
