import { beforeEach, expect, it } from 'vitest';
import { inProcessShopEnv, shopSettings, startEmptyShop } from '../../testing/managed-shop.ts';
import { book, dayMs, minuteMs, walkIn } from '../../testing/steps.ts';

const hourMs = 60 * minuteMs;
let count = 0;

/** A new German mobile number, and the address to which its texts are mailed. */
function newNumber() {
  const digits = `1512345${1000 + count++}`;
  return { phone: `0${digits}`, address: `49${digits}@sms.example` };
}

const settings = { ...shopSettings, name: 'Corner Cuts', phone: '030 5550100', country: 'DE' };

/** Each test begins at noon. Without `days`, the visit's reminder is due tomorrow. */
const enter = async (shop, { phone }, time = '12:00', days = 2) =>
  shop.owner.enter(
    walkIn(await shop.newBarber(), shop.at(time, days), { customer: { name: 'Pia Phone', phone } }),
  );

const textsTo = (shop, { address }) => shop.mail.unreadBy(address).length;

async function reasonsOf(shop, ...visits) {
  const { unsent } = await shop.owner.texts();
  return visits.map(
    (visit) => unsent.find((each) => each.customer_id === visit.customer_id)?.problem_details.code,
  );
}

export function textAcceptance(shop): void {
  it('says that the shop has no country, and sends nothing', async () => {
    const number = newNumber();
    const visit = await enter(shop, number);
    await shop.pass(dayMs + minuteMs);

    expect(await shop.owner.texts()).toMatchObject({
      problem: expect.stringContaining('country'),
      daily_max: 100,
    });
    expect([textsTo(shop, number), await reasonsOf(shop, visit)]).toEqual([0, ['text_no_country']]);
    await shop.owner.saveSettings(settings);
  });

  it("sends one plain text in the customer's language, with nothing that they typed", async () => {
    const caller = newNumber();
    const guest = newNumber();
    await enter(shop, caller, '12:00', 3);
    const typed = { phone: guest.phone, note: 'Gus was here' };
    const access = await book(shop, await shop.newBarber(), '11:00', 'gus@example.com', typed);
    await shop.guest.setGuestLanguage({ ...access, language: 'de' });
    await shop.pass(2 * dayMs + minuteMs);

    const { text, html, subject } = await shop.mail.next(caller.address, '');
    expect([html, subject]).toEqual([undefined, '']);
    expect(text.trim()).toMatch(
      /^Corner Cuts: a reminder of your appointment on .*, 12:00\. To change it, call 030 5550100\.$/,
    );
    expect((await shop.mail.next(guest.address, '')).text).toMatch(
      /^Corner Cuts: Erinnerung(?!.*Gus).*11:00/,
    );
    await shop.mail.next('gus@example.com', 'Erinnerung');
    expect([textsTo(shop, caller), textsTo(shop, guest)]).toEqual([0, 0]);
  });

  it('waits until the morning, and then sends none for a moved or cancelled visit', async () => {
    const numbers = [newNumber(), newNumber(), newNumber()];
    const visits = [];
    for (const number of numbers) visits.push(await enter(shop, number, '21:00', 1));
    const [, moved, cancelled] = visits;
    await shop.pass(9 * hourMs + minuteMs);
    await shop.owner.move({ ...moved, starts_at: shop.at('15:00', 1) });
    await shop.owner.mark({ id: cancelled.id, action: 'cancel' });

    await shop.pass(10 * hourMs + 50 * minuteMs);
    expect(numbers.map((each) => textsTo(shop, each))).toEqual([0, 0, 0]);
    await shop.pass(10 * minuteMs);
    expect(numbers.map((each) => textsTo(shop, each))).toEqual([1, 0, 0]);
    expect(await reasonsOf(shop, ...visits)).toEqual([undefined, 'text_outdated', 'text_outdated']);
  });

  it('sends none to a landline or abroad', async () => {
    const visits = [
      await enter(shop, { phone: '030 5550199' }),
      await enter(shop, { phone: '+44 7400 123456' }),
    ];
    await shop.pass(dayMs + minuteMs);
    expect(await reasonsOf(shop, ...visits)).toEqual(['text_not_mobile', 'text_abroad']);
    for (const { customer_id: id } of visits)
      expect(await shop.owner.customerTexts({ id })).toMatchObject({ is_offered: false });
  });

  it('sends a number two a day in any spelling, and the shop as many as the owner sets', async () => {
    await shop.owner.saveTextLimit({ daily_max: 3 });
    const number = newNumber();
    const abroad = { phone: number.phone.replace('0', '+49 ') };
    const early = [await enter(shop, number), await enter(shop, abroad), await enter(shop, number)];
    const late = [await enter(shop, newNumber(), '14:00'), await enter(shop, newNumber(), '14:00')];
    await enter(shop, number, '09:00', 3);

    await shop.pass(dayMs + minuteMs);
    await shop.pass(2 * hourMs);
    expect((await reasonsOf(shop, ...early, ...late)).filter(Boolean)).toEqual([
      'text_number_limit',
      'text_shop_limit',
    ]);
    expect(textsTo(shop, number)).toBe(2);
    await shop.pass(20 * hourMs);
    expect(textsTo(shop, number)).toBe(3);
    await shop.owner.saveTextLimit({ daily_max: 100 });
  });
}

export function textChoiceAcceptance(shop): void {
  beforeEach(() => shop.owner.saveSettings(settings).then(() => {}));

  it('lets the customer and the desk turn texts off, also for other records with that number', async () => {
    const guest = newNumber();
    const caller = newNumber();
    const undecided = newNumber();
    const access = await book(shop, await shop.newBarber(), '12:00', 'off@example.com', guest);
    expect(await shop.guest.ownTexts(access)).toEqual({ is_offered: true, is_on: true });
    await shop.guest.setOwnTexts({ ...access, is_on: false });
    const visits = [await enter(shop, guest, '12:00', 3)];
    for (const number of [caller, undecided]) {
      visits.push(await enter(shop, number, '12:00', 3));
      await shop.owner.setCustomerTexts({ id: visits.at(-1).customer_id, is_on: false });
    }
    await shop.owner.setCustomerTexts({ id: visits[2].customer_id, is_on: true });

    await shop.pass(2 * dayMs + minuteMs);
    expect([guest, caller, undecided].map((each) => textsTo(shop, each))).toEqual([0, 0, 1]);
    expect(await reasonsOf(shop, ...visits)).toEqual(['text_opted_out', 'text_opted_out', undefined]);
    await shop.mail.next('off@example.com', 'Reminder');
  });

  it('retries a text through an outage, and never marks mail as down', async () => {
    const delayed = newNumber();
    const refused = newNumber();
    const visits = [await enter(shop, delayed), await enter(shop, refused)];
    const { customer_id: id } = await shop.owner.enter(
      walkIn(await shop.newBarber(), shop.at('12:00', 300), {
        customer: { name: 'M', email: 'm@example.com' },
      }),
    );
    await shop.pass(0);
    shop.mail.state.refusals.set(refused.address, '5.1.1 Unknown');
    shop.mail.state.isDown = true;
    await shop.pass(dayMs + minuteMs);
    expect(await reasonsOf(shop, ...visits)).toEqual(['mail_deferred', 'mail_deferred']);
    expect([await shop.owner.undeliveredMails(), (await shop.owner.customer({ id })).gets_mail]).toEqual([
      [],
      true,
    ]);

    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);
    expect([textsTo(shop, delayed), await reasonsOf(shop, ...visits)]).toEqual([
      1,
      [undefined, 'text_refused'],
    ]);
  });

  it('stops a text that waits for a retry when the limit is set to 0', async () => {
    const number = newNumber();
    const visit = await enter(shop, number);
    await shop.pass(0);
    shop.mail.state.isDown = true;
    await shop.pass(dayMs + minuteMs);
    await shop.owner.saveTextLimit({ daily_max: 0 });

    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);
    await shop.owner.saveTextLimit({ daily_max: 100 });
    expect([textsTo(shop, number), await reasonsOf(shop, visit)]).toEqual([0, ['text_shop_limit']]);
  });

  it('counts a test text only if it is sent', async () => {
    const { phone, address } = newNumber();
    const test = async () => (await shop.owner.testText({ phone })).problem_details?.code;
    const before = (await shop.owner.texts()).sent_this_month;
    shop.mail.state.isDown = true;
    expect([await test(), await test()]).toEqual(['mail_deferred', 'mail_deferred']);
    shop.mail.state.isDown = false;

    expect([await test(), await test(), await test()]).toEqual([undefined, undefined, 'text_number_limit']);
    expect((await shop.mail.next(address, '')).text.trim()).toBe('Corner Cuts: this is a test.');
    expect((await shop.owner.texts()).sent_this_month).toBe(before + 2);
  });

  it("exports and deletes a customer's texts and choice, and keeps the count", async () => {
    const { id: visitId, customer_id: id } = await enter(shop, newNumber());
    await shop.pass(dayMs + minuteMs);
    await shop.owner.setCustomerTexts({ id, is_on: false });
    const exported = await shop.owner.exportCustomer({ id });
    expect(exported).toMatchObject({ wants_texts: false, texts: [{ state: 'sent' }] });
    const before = (await shop.owner.texts()).sent_this_month;

    await shop.owner.mark({ id: visitId, action: 'cancel' });
    await shop.owner.eraseGuest({ id });
    for (const table of ['texts', 'text_opt_outs']) {
      const rows = shop.app.database('booking').selectFrom(table).selectAll();
      expect(await rows.where('customer_id', '=', id).execute()).toEqual([]);
    }
    expect((await shop.owner.texts()).sent_this_month).toBe(before);
  });

  it('sends none in an open shop', async () => {
    const number = newNumber();
    const visit = await enter(shop, number);
    await shop.owner.authen.setMode({ mode: 'open' });
    await shop.pass(dayMs + minuteMs);
    expect([textsTo(shop, number), await reasonsOf(shop, visit)]).toEqual([0, ['shop_not_managed']]);
  });
}

export function textProviderAcceptance(shop): void {
  it("writes the number, the subject and the body as the provider's settings say", async () => {
    await shop.owner.saveSettings({ ...settings, name: 'Cuts $& Co' });
    await shop.owner.testText({ phone: '+49 151 23456789' });
    const { subject, text } = await shop.mail.next('key.015123456789@sms.example', '');
    expect([subject, text.trim()]).toEqual(['To 015123456789', 'Pass:abc\nCuts $& Co: this is a test.$$']);
  });
}

export function fixedTextAddressAcceptance(shop): void {
  it('mails a text to one fixed address, with the number in the body', async () => {
    await shop.owner.saveSettings(settings);
    await shop.owner.testText({ phone: '+49 151 23456789' });
    expect((await shop.mail.next('send@sms.example', '')).text).toMatch(/^to:4915123456789\n.*a test/);
  });

  it('does not start if the number is in no part of the mail', async () => {
    const env = { ...inProcessShopEnv, SMS_ADDRESS: 'send@sms.example' };
    await expect(startEmptyShop(shop.newDatabase, env)).rejects.toThrow('must have {number} in it');
  });
}

fixedTextAddressAcceptance.env = { SMS_ADDRESS: 'send@sms.example', SMS_BODY: 'to:{number}\\n{text}' };
textAcceptance.env = { SMS_ADDRESS: '{number}@sms.example' };
textChoiceAcceptance.env = textAcceptance.env;
textProviderAcceptance.env = {
  SMS_ADDRESS: 'key.{number}@sms.example',
  SMS_NUMBER: 'national',
  SMS_SUBJECT: 'To {number}',
  SMS_BODY: 'Pass:abc\\n{text}$$',
};
