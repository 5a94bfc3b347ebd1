import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished } from 'vitest';
import { password } from '../../testing/managed-shop.ts';
import { personAt } from '../../testing/person.ts';

/** What the desk is told before a booking is doubled, moved or overwritten. */
export function deskEntryAcceptance(shop, desk): void {
  lostResponseAcceptance(shop, desk);
  customerDetailAcceptance(shop, desk);
  shopClockAcceptance(shop, desk);
}

async function beginBooking({ owner, open }, date: string): Promise<void> {
  await open(`/calendar?date=${date}`);
  await owner.press('New booking');
  await owner.tick('Cut');
}

const startsOn = async (shop, from: string): Promise<string[]> =>
  (await shop.owner.calendar({ from })).visits.map((visit) => visit.starts_at).sort();

function lostResponseAcceptance(shop, desk): void {
  async function loseResponse(isSaved: boolean): Promise<void> {
    const { owner } = desk();
    const lose = async (route) => {
      if (isSaved) await route.fetch();
      await route.abort();
    };
    await owner.page.route('**/desk/visits', lose);
    await owner.submit({ Customer: 'Lost Lena', Time: '10:00' }, 'Add booking');
    await owner.sees('cannot be reached');
    await owner.page.unrouteAll();
  }

  it('shows a booking whose response was lost before it books another time', async () => {
    const { owner, dialogCloses } = desk();
    await beginBooking(desk(), shop.date(50));
    await loseResponse(true);

    await owner.page.getByLabel('Time', { exact: true }).fill('11:00');
    await owner.page.getByRole('button', { name: 'Add booking' }).dblclick({ delay: 200 });
    await owner.inspect('earlier-attempt', 'Your earlier attempt was saved');
    expect(await owner.page.getByRole('dialog').innerText()).toMatch(/10:00 – 10:30.*For Lost Lena/s);
    expect(await startsOn(shop, shop.date(50))).toEqual([shop.at('10:00', 50)]);

    await owner.press('Add booking');
    await dialogCloses();
    expect(await startsOn(shop, shop.date(50))).toEqual([shop.at('10:00', 50), shop.at('11:00', 50)]);
  });

  it('books another time at once if the lost request was not saved', async () => {
    const { owner, dialogCloses } = desk();
    await beginBooking(desk(), shop.date(51));
    await loseResponse(false);

    await owner.submit({ Time: '11:00' }, 'Add booking');
    await dialogCloses();
    expect(await startsOn(shop, shop.date(51))).toEqual([shop.at('11:00', 51)]);
  });

  it('warns of a move into the past, and promises no mail for it', async () => {
    const { owner, jun, enter, open, entryOf } = desk();
    await enter(jun, shop.at('10:00', 42), 'Pam', { email: 'pam@example.com' });
    await open(`/calendar?date=${shop.date(42)}`);
    await entryOf('Pam').click();
    await owner.press('Move');
    await owner.sees('The customer gets a mail.');

    await owner.page.getByRole('dialog').getByLabel('Date').fill(shop.date(0));
    await owner.inspect('move-into-past', 'This time is in the past, so no mail is sent.');
    expect(await owner.page.getByRole('dialog').innerText()).not.toContain('gets a mail');
  });
}

function customerDetailAcceptance(shop, desk): void {
  it("asks before a booking replaces a known customer's phone number", async () => {
    const { owner, jun, enter, dialogCloses } = desk();
    const details = { email: 'flo@example.com', phone: '020 7946 0001' };
    const { customer_id: id } = await enter(jun, shop.at('09:00', 43), 'Flo', details);
    const phone = async () => (await shop.owner.customer({ id })).phone;
    await enter(jun, shop.at('09:30', 43), 'Flo', { ...details, phone: '(020) 79460001' });

    for (const [Time, choice, stored] of [
      ['10:00', 'Keep that number', details.phone],
      ['11:00', 'Replace it', '020 7946 0002'],
    ]) {
      await beginBooking(desk(), shop.date(43));
      await owner.submit(
        { Customer: 'Flo', Email: details.email, Phone: '020 7946 0002', Time },
        'Add booking',
      );
      await owner.inspect('other-phone', 'Flo is known with the phone number 020 7946 0001.');
      expect(await phone()).toBe(details.phone);

      await owner.tick(choice);
      await owner.press('Add booking');
      await dialogCloses();
      expect(await phone()).toBe(stored);
    }
  });

  it("exports and imports a family's choice to get no rating mails or texts", async () => {
    const { owner, jun, enter, open } = desk();
    await open('/shop/data');
    const csv = 'name,email,no_rating_mails,no_texts\nQuiet Quinn,quinn@example.com,yes,yes\n';
    const file = { name: 'customers.csv', mimeType: 'text/csv', buffer: Buffer.from(csv) };
    await owner.page.getByLabel('File of customers').setInputFiles(file);
    await owner.press('Import now');
    await expect.poll(() => shop.owner.customers({ text: 'Quiet Quinn' })).toHaveLength(1);
    await enter(jun, shop.at('10:00', 44), 'Little Quinn', { email: 'quinn@example.com' });

    const download = owner.page.waitForEvent('download');
    await owner.press('Export customers');
    const rows = parse(readFileSync(await (await download).path()), { columns: true, bom: true });
    const refusing = rows.filter((row) => row.no_rating_mails === 'yes' && row.no_texts === 'yes');
    expect(refusing.map(({ name }) => name)).toEqual(['Quiet Quinn', 'Little Quinn']);
  });
}

function shopClockAcceptance(shop, desk): void {
  it("shows and takes times by the server's rules, in a browser with other rules for the zone", async () => {
    const { jun, enter, come } = desk();
    const visitor = await come(1280);
    onTestFinished(() => visitor.context.close());
    // In this browser, London has no summer time.
    await visitor.context.addInitScript(() => {
      const withoutSummer = ([locale, options]) => [
        locale,
        options?.timeZone === 'Europe/London' ? { ...options, timeZone: 'UTC' } : options,
      ];
      Intl.DateTimeFormat = new Proxy(Intl.DateTimeFormat, {
        construct: (Format, given) => new Format(...withoutSummer(given)),
      });
    });
    await visitor.signIn({ username: 'olga', password }, '/calendar');
    const owner = personAt(visitor, false);
    const open = (path) => visitor.page.goto(`${shop.gateway}/barbershop${path}`);

    await enter(jun, '2097-07-01T09:00:00.000Z', 'Summer');
    await beginBooking({ owner, open }, '2097-07-01');
    expect(await owner.page.locator('.track').getByText('Summer').locator('..').innerText()).toContain(
      '10:00',
    );
    await owner.submit({ Time: '14:00' }, 'Add booking');
    await owner.page.getByRole('dialog').waitFor({ state: 'hidden' });
    expect(await startsOn(shop, '2097-07-01')).toEqual([
      '2097-07-01T09:00:00.000Z',
      '2097-07-01T13:00:00.000Z',
    ]);
  });
}
