import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { appointmentStates } from '../../contracts/states.ts';
import { startManagedShop } from '../../testing/managed-shop.ts';
import { transferAt } from '../../testing/transfer/steps.ts';

const nothingNew = { added: 0, extended: 0, rejected: [] };
const awkwardCustomers = [
  { name: '=SUM(A1)', email: '+tag@example.com', phone: '+49 171 555' },
  { name: "'=Apostrophe", email: '+tag@example.com', phone: '0171555' },
  { name: 'Walk-in' },
  { name: 'Walk-in', phone: 'ask his mother' },
];
/** Berlin's clocks show 02:00 at the first and the third of these. */
const repeatedHour = ['00:00', '00:30', '01:00', '01:30'].map((time) => `2025-10-26T${time}:00Z`);

async function addAwkwardVisits(shop, transfer): Promise<void> {
  const { owner } = shop;
  const barber = await shop.newBarber({ time_zone: 'Europe/Berlin' });
  await owner.saveService({
    name: 'Wash + dry',
    minutes: 5,
    cleanup_minutes: 5,
    price: 3,
    barber_ids: null,
  });
  const wash = (await owner.shop()).services.find(({ name }) => name === 'Wash + dry');

  for (const [index, customer] of awkwardCustomers.entries()) {
    const visit = await owner.enter({
      employee_id: barber.id,
      service_ids: [wash.id, 2],
      starts_at: repeatedHour[index],
      outside_hours: true,
      customer,
      note: '-2 cm',
    });
    await owner.saveStaffNote({ id: visit.id, staff_note: '=late' });
    await owner.saveCustomer({ ...customer, id: visit.customer_id, notes: '@home; "Ça va",\r\n\t1/2' });
  }

  const rows = appointmentStates.map((state, index) => `2025-01-0${index + 1} 09:00Z,,Cut,${state}`);
  const answers = { 'barber:': `${barber.id}` };
  await transfer.store('appointments', ['start,customer,service,state', ...rows], { answers });
  await transfer.store('customers', [
    'name,language,blocked,no_rating_mails,no_texts',
    'Never came,pt-BR,yes,,yes',
    'Not asked,,,yes,no',
  ]);
  await owner.depart({ id: barber.id });
  await owner.removeService({ id: wash.id });
}

/** It also moves what earlier tests have left, such as families and deleted people's visits. */
export function roundTrip(shop, transfer): void {
  it('exports the same files after they were imported into a new shop', async () => {
    await addAwkwardVisits(shop, transfer());
    const files = await transfer().exported();
    expect(files.customers).toContain('Never came,,,,pt,yes,');
    expect(parse(files.customers, { columns: true, bom: true }).slice(-2)).toMatchObject([
      { name: 'Never came', no_rating_mails: '', no_texts: 'yes' },
      { name: 'Not asked', no_rating_mails: 'yes', no_texts: '' },
    ]);
    const visits = parse(files.appointments, { columns: true });
    expect(new Set(visits.map(({ state }) => state))).toEqual(new Set(appointmentStates));
    expect(visits.filter(({ note }) => note === "'-2 cm")).toMatchObject([
      {
        start: '2025-10-26 02:00+02:00',
        customer: "'=SUM(A1)",
        phone: "'+49 171 555",
        staff_note: "'=late",
      },
      { customer: "''=Apostrophe", phone: "'0171555", services: 'Wash ++ dry + Beard' },
      { start: '2025-10-26 02:00+01:00', customer: 'Walk-in' },
      { customer: 'Walk-in' },
    ]);

    const next = await startManagedShop(shop.newDatabase);
    onTestFinished(next.stop);
    const arrival = transferAt(next.gateway, next.owner.headers);
    const { questions } = await arrival.preview('appointments', files.appointments);
    const open = questions.filter(({ answer }) => answer === null);
    const answers = Object.fromEntries(open.map(({ id }) => [id, 'former']));

    for (const [kind, file] of Object.entries(files)) {
      expect(await arrival.store(kind, file, { answers })).toMatchObject({ known: 0, rejected: [] });
      expect(await arrival.store(kind, file, { answers })).toMatchObject(nothingNew);
      expect(await transfer().store(kind, file)).toMatchObject(nothingNew);
    }
    expect(await arrival.exported()).toEqual(files);
    expect(await next.owner.customers({ text: 'tag@example' })).toMatchObject([
      awkwardCustomers[1],
      awkwardCustomers[0],
    ]);
  });
}
