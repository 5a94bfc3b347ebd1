import { expect } from 'vitest';
import { logo } from '../../testing/steps.ts';

export async function giveFace({ owner }) {
  await owner.follow('Look and legal');
  const file = { name: 'logo.png', mimeType: logo.type, buffer: Buffer.from(await logo.bytes()) };
  await owner.page.getByLabel('Logo').setInputFiles(file);
  await owner.tick('Use my own colour');
  await owner.submit(
    { 'Page title': 'Cuts by the harbour', Colour: '#ff8800', Privacy: 'We keep <b>little</b>.' },
    'Save changes',
  );
  await owner.inspect('look', 'Saved.');
  await owner.follow('Links');
  await owner.inspect('links', 'Save QR code');

  await owner.follow('Services');
  await owner.press('Edit');
  await owner.submit({ Description: 'With a wash' }, 'Save service');
  await owner.press('Move up');
  await owner.follow('Details');
  await owner.tick('Require a phone');
  await owner.submit({ 'Cut-off': '24' }, 'Save shop');
  await owner.sees('Saved.');
}

/** A guest with a German phone books, is remembered, and books the same again. */
export async function becomeRegular({ regular, mail, served }) {
  const { page } = regular;
  await page.goto(served.url);
  await regular.tick('Haircut');
  await regular.inspect('german-book', 'Öffnungszeiten', 'dark');
  expect(await page.title()).toBe('Cuts by the harbour');
  expect(await page.getByRole('group', { name: 'Leistungen' }).innerText()).toMatch(
    /Beard.*With a wash.*24,50\s€/s,
  );

  await regular.press('Weiter');
  await regular.press(/^Egal/);
  await regular.press('14:30');
  await regular.submit(
    { 'Ihr Name': 'Jörg Maier', 'E-Mail': 'joerg@example.com', Telefon: 'nein' },
    'Diesen Termin buchen',
  );
  await regular.sees('Bitte geben Sie Ihre Telefonnummer an.');
  await page.goBack();
  await regular.press('15:00');
  await regular.submit({ Telefon: '030 5550199' }, 'Diesen Termin buchen');
  await page.goto((await mail.next('joerg@example.com', 'Bitte bestätigen')).url);
  await regular.press('Buchung bestätigen');
  await regular.sees('online nicht mehr ändern');
  await regular.press('Auf diesem Gerät merken');
  await regular.sees('Dieses Gerät kann für Jörg Maier');

  await page.goto(served.url);
  await regular.inspect('german-again', 'Wie immer, Jörg Maier?');
  await page.getByRole('group', { name: 'Tage' }).getByRole('button').nth(3).click();
  await regular.press(/^0?9:00$/);
  await regular.press('Diesen Termin buchen');
  await regular.sees(/^Bestätigt$/);

  await regular.choose('Sprache', 'fr');
  await regular.follow('Politique de confidentialité');
  await page.reload();
  await regular.sees('We keep <b>little</b>.');
  expect(await page.locator('html').getAttribute('lang')).toBe('fr');
}

export async function keepSeries({ barber, dateIn }) {
  await barber.follow('Hours');
  // This phone was signed in by its cookie, so the shop refuses it the feed's address.
  await barber.sees('Show link');
  expect(barber.complaints.pop()).toContain('status of 403');

  await barber.press('Add a date');
  await barber.submit({ Date: dateIn(28), 'Working hours': '8-12' }, 'Save changes');
  await barber.follow('Calendar');
  await barber.press(/^Jörg Maier/);
  await barber.press('Repeat');
  await barber.inspect('series', 'Outside the hours');
  await barber.press('Book 5 free dates');

  await barber.follow('Customers');
  await barber.follow('Jörg Maier');
  await barber.page.getByRole('button', { name: 'Open' }).nth(2).click();
  await barber.press('Cancel appointment');
  await barber.tick('Also cancel all later');
  await barber.press('Yes, cancel appointment');
  await expect.poll(() => barber.page.locator('[data-state=cancelled]').count()).toBe(3);
}
