import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { password } from '../testing/managed-shop.ts';
import { personAt } from '../testing/person.ts';
import { cut, smallShopOn } from '../testing/small-shop.ts';
import { minuteMs, walkIn } from '../testing/steps.ts';
import { BrowserUser } from '../testing/visitor.ts';

const shop = smallShopOn();
let browser: Browser;
let junior: Awaited<ReturnType<typeof shop.newBarber>>;

beforeAll(async () => {
  browser = await openBrowser();
  junior = await shop.newBarber('Jun');
  await shop.newBarber('Max');
});
afterAll(() => browser?.close());

async function come(path, locale = 'en-GB') {
  const visitor = await BrowserUser.come(shop.gateway, browser, 390, locale);
  onTestFinished(() => visitor.context.close());
  // Playwright's own clock would also replace the performance timeline.
  await visitor.context.addInitScript((offsetMs) => {
    const { now } = Date;
    Date.now = () => now() + offsetMs;
  }, shop.nowMs() - Date.now());
  await visitor.context.route(/version=/, (route) =>
    setTimeout(() => route.continue().catch(() => {}), 300),
  );
  await visitor.open(path);
  return personAt(visitor, true);
}

async function comeAsOwner(path) {
  const owner = await come(path);
  await owner.submit({ Username: 'olga', Password: password }, 'Sign in');
  return owner;
}

/** Loads the German front, whose pictures arrive late. */
async function measureFirstVisit() {
  const { page, sees } = await come('/book', 'de-DE');
  await sees('Heute');
  await expect
    .poll(() => page.evaluate(() => [...document.images].every((image) => image.complete)))
    .toBe(true);
  return page.evaluate(async () => {
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    const observer = new PerformanceObserver(() => {});
    observer.observe({ type: 'layout-shift', buffered: true });
    const requests = performance.getEntries().filter((entry) => 'transferSize' in entry);
    return {
      bytes: requests.reduce((sum, { transferSize }) => sum + transferSize, 0),
      origins: [...new Set(requests.map(({ name }) => new URL(name).origin))],
      shifts: observer.takeRecords().length,
    };
  });
}

/** A large, grainy JPEG whose Exif data says to turn it upright, and names a place. */
async function cameraPhoto(page) {
  const dataUrl = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 2_400, height: 1_200 });
    const image = new ImageData(canvas.width, canvas.height);
    for (let index = 0; index < image.data.length; index++) image.data[index] = 255 * Math.random();
    canvas.getContext('2d').putImageData(image, 0, 0);
    return canvas.toDataURL('image/jpeg');
  });
  const jpeg = Buffer.from(dataUrl.split(',')[1], 'base64');
  const turnedRight = Buffer.from('4d4d002a00000008000101120003000000010006000000000000', 'hex');
  const exif = Buffer.concat([Buffer.from('Exif\0\0'), turnedRight, Buffer.from('At home')]);
  const buffer = Buffer.concat([
    Buffer.of(0xff, 0xd8, 0xff, 0xe1, 0, exif.length + 2),
    exif,
    jpeg.subarray(2),
  ]);
  return { name: 'photo.jpg', mimeType: 'image/jpeg', buffer };
}

it('loads within 168 KB without pictures, from the shop alone, and without a shift', async () => {
  const { bytes, ...others } = await measureFirstVisit();
  expect(bytes).toBeLessThan(168_000);
  expect(others).toEqual({ origins: [shop.gateway], shifts: 0 });
});

it("shrinks a camera's photos and drops their metadata, and then loads within 500 KB", async () => {
  const { page, sees } = await comeAsOwner('/shop/look');
  const photo = await cameraPhoto(page);
  await page.getByLabel('Cover').setInputFiles({ ...photo, buffer: Buffer.from('no image') });
  await sees('Choose a PNG, JPEG or WebP image.');
  for (const [index, label] of ['Logo', 'Cover', 'Portrait of Jun', 'Portrait of Max'].entries()) {
    await page.getByLabel(label).setInputFiles(photo);
    await page.locator('.preview img').nth(index).waitFor();
  }

  expect(await (await shop.guest.cover({})).text()).not.toMatch(/Exif|At home/);
  const logoBox = await page.locator('.preview img').first().boundingBox();
  expect(logoBox.height).toBeGreaterThan(logoBox.width);

  const { bytes, ...others } = await measureFirstVisit();
  expect(bytes).toBeLessThan(500_000);
  expect(others).toEqual({ origins: [shop.gateway], shifts: 0 });
});

it('shows a range and then exact terms, keeps the choices, and confirms by code after a reload', async () => {
  const owner = await comeAsOwner('/shop/services');
  await owner.press('Edit');
  await owner.tick('Own prices and durations');
  await owner.page.getByRole('group', { name: 'Max' }).getByLabel('Price').fill('35');
  await owner.submit({ Group: 'Hair' }, 'Save service');
  await owner.sees('Hair · 30 min');

  const guest = await come('/book');
  const { page } = guest;
  await guest.tick('Cut');
  const main = await page.locator('main').boundingBox();
  const summary = await page.getByRole('region', { name: 'Your booking' }).boundingBox();
  expect([summary.y, summary.y + summary.height]).toEqual([
    main.y + main.height,
    page.viewportSize().height,
  ]);
  await guest.press('Continue');
  await guest.inspect('barber', /€20.*35/);
  await guest.press(/^Anyone/);
  await guest.press('20:00');
  await page.getByLabel('Your name').fill('Gus');

  for (const heading of ['Choose a time', 'Choose a barber', 'Choose your services']) {
    await page.goBack();
    await guest.sees(heading);
  }
  await guest.follow('Details');
  await guest.sees('€20, paid at the shop');
  await shop.owner.enter(walkIn(junior, shop.at('20:00', 0)));
  await guest.submit({ Email: 'gus@example.com' }, 'Book this time');
  await guest.sees('Check them, and try again.');
  await guest.sees('€35, paid at the shop');
  await guest.press('Book this time');

  await guest.sees('Check your mail');
  await page.reload();
  await guest.tick('Remember me');
  await guest.submit(
    { 'Six-digit': (await shop.mail.next('gus@example.com', 'Please confirm')).code },
    'Confirm booking',
  );
  await guest.inspect('booked', 'This device can book for Gus');
});

it('says when a hold has expired, when only the link is left, and when that was used', async () => {
  const guest = await come(`/book/${junior.id}`);
  await guest.tick('Cut');
  await guest.press('Continue');
  await guest.press('22:00');
  await guest.submit({ 'Your name': 'Lou', Email: 'lou@example.com' }, 'Book this time');
  const { access: first } = await shop.mail.next('lou@example.com', 'Please confirm');
  // The 30 minutes begin once the shop has noted that the mail is sent.
  await vi.waitUntil(async () => (await shop.guest.visit(first)).held_until < shop.at('22:00', 0), 60_000);
  await shop.pass(31 * minuteMs);
  await guest.sees('The hold has expired');
  await guest.press('Try again');
  await guest.press('Book this time');

  const { access, code } = await shop.mail.next('lou@example.com', 'Please confirm');
  for (let count = 1; count <= 5; count++) {
    await guest.submit({ 'Six-digit': code === '000000' ? '000001' : '000000' }, 'Confirm booking');
    await guest.sees(count < 5 ? 'This code is not right' : 'Open the link in the mail instead');
  }
  await shop.guest.accept(access);
  await guest.sees('Thank you for confirming');
  expect(await guest.page.context().cookies()).toEqual([]);
});

it("completes unmarked visits, keeps the time axis even, and repeats at today's price", async () => {
  const customer = { name: 'Maximilian Alexander Featherstonehaugh-Cholmondeley' };
  for (const days of [-3, -2, 0]) {
    const { id } = await shop.owner.enter(
      walkIn(junior, shop.at('14:00', days), { customer, outside_hours: true }),
    );
    await shop.owner.amend({ id, minutes: 10 });
  }
  await shop.owner.saveService({ ...cut, id: 1, price: 23 });

  const owner = await comeAsOwner('/calendar');
  await owner.inspect('unmarked', '2 past visits are unmarked');
  await owner.press('Complete all');
  await owner.press('Complete 2 visits');
  await owner.page.getByText('unmarked').waitFor({ state: 'hidden' });

  const heights = await owner.page
    .locator('.hour')
    .evaluateAll((hours) => hours.map((hour) => Math.round(hour.getBoundingClientRect().height)));
  expect(new Set(heights).size).toBe(1);

  await owner.press(/^Maximilian/);
  await owner.press('Repeat');
  await owner.press('Book 6 free dates');
  await owner.page.getByRole('dialog').waitFor({ state: 'hidden' });
  expect((await shop.owner.calendar({ from: shop.date(28) })).visits).toMatchObject([{ price: 23 }]);
});
