import { openBrowser } from 'holdfast/service/testing/browser';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { limits } from './testing/limits.ts';
import { FrontEndFixture } from './testing/store.ts';

/** Tests the shop's web page in a real browser. */

let store: FrontEndFixture;
let browser: Browser;
let context: BrowserContext;
let page: Page;
let complaints: string[];

beforeAll(async () => {
  store = await FrontEndFixture.start();
  store.catalog.products.set('Elephant', { price: 29.9, quantity: 100 });
  store.catalog.products.set('<img src=x onerror="alert(1)">', { price: 1, quantity: 0 });
  browser = await openBrowser();
});

afterAll(async () => {
  await browser?.close();
  await store?.stop();
});

beforeEach(async () => {
  context = await browser.newContext({ viewport: { width: 375, height: 700 } });
  context.setDefaultTimeout(limits.pageMs);
  page = await context.newPage();
  complaints = [];
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  await page.goto(store.frontEnd.url);
  await card('Tux').waitFor();
});

afterEach(() => context.close());

const card = (name: string) =>
  page.getByRole('listitem').filter({ has: page.getByRole('heading', { name }) });

it('takes no order from a page of another origin', async () => {
  const before = store.orders.orders.length;
  const other = await context.newPage();
  await other.setContent(
    `<form method="post" action="${store.frontEnd.url}/orders/Tux/1"><button>Win</button>`,
  );
  const [response] = await Promise.all([
    other.waitForResponse(/orders/),
    other.getByRole('button').click(),
  ]);
  expect([response.status(), store.orders.orders.length]).toEqual([403, before]);
});

it('shows escaped toy names with price and stock, and makes no third-party requests', async () => {
  const foreign: string[] = [];
  page.on('request', (request) => {
    if (!request.url().startsWith(store.frontEnd.url)) foreign.push(request.url());
  });
  await page.reload();
  await expect.poll(() => card('Lego').innerText()).toMatch(/\$49\.50\s+3 in stock/);
  await expect.poll(() => card('<img src=x').innerText()).toMatch(/Sold out/);
  expect(await page.getByRole('button', { name: 'Sold out: <img' }).getAttribute('aria-disabled')).toBe(
    'true',
  );
  expect(foreign).toEqual([]);
  expect(complaints).toEqual([]);
});

it('buys once for a slow double click or a held Enter, and lists the orders after a reload', async () => {
  const before = store.orders.orders.length;
  const bought = page.locator('#bought li');
  await page.getByRole('button', { name: 'Buy Elephant' }).click();
  await bought.first().waitFor();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  expect(await card('Elephant').innerText()).toContain(`Bought: order ${before}.`);

  await page.keyboard.down('Enter');
  await bought.nth(1).waitFor();
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');

  await page.reload();
  expect(await bought.allTextContents()).toEqual([before + 1, before].map((n) => `1 × Elephantorder ${n}`));
  expect(store.orders.orders).toHaveLength(before + 2);
});

it('updates the stock without a reload when another customer buys', async () => {
  await store.catalog.sell('Tux', 5);
  await card('Tux').getByText('95 in stock').waitFor();
});

it('buys with the keyboard alone, and finds the order again', async () => {
  await page.getByLabel('How many of Tux').focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('3');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  const told = await card('Tux')
    .getByText(/^Bought: order \d+\.$/)
    .innerText();
  const number = /\d+/.exec(told)?.[0] as string;
  expect(store.orders.orders.at(-1)).toEqual({ number: Number(number), name: 'Tux', quantity: 3 });
  await page.getByLabel('Order number').fill(number);
  await page.keyboard.press('Enter');
  await page.getByText(`Order ${number}: 3 × Tux`).waitFor();
  expect(complaints).toEqual([]);
});

it('shows each error next to the field that caused it', async () => {
  const buy = async (quantity: string): Promise<void> => {
    await page.getByLabel('How many of Tux').fill(quantity);
    await page.getByRole('button', { name: 'Buy Tux' }).click();
  };
  await buy('101');
  await card('Tux').getByText('Not enough stock.').waitFor();
  await buy('0');
  await card('Tux').getByText('How many? 1 or more.').waitFor();
  await page.getByLabel('Order number').fill('99999');
  await page.keyboard.press('Enter');
  await page.getByText('There is no order 99999.').waitFor();
  await page.getByLabel('Order number').fill('abc');
  await page.keyboard.press('Enter');
  await page.getByText('Type the number of an order').waitFor();
});

it('retries a purchase with the same idempotency key after a lost response', async () => {
  await context.setOffline(true);
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await card('Tux').getByText('The shop cannot be reached.').waitFor();
  await context.setOffline(false);
  const keys: (string | undefined)[] = [];
  await page.route('**/orders', async (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    // The first request arrives, but its response is lost.
    if (keys.length === 1) {
      await route.fetch();
      await route.abort();
    } else await route.continue();
  });
  const before = store.orders.orders.length;
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await expect.poll(() => store.orders.orders.length).toBe(before + 1);
  await card('Tux').getByText('nothing is bought twice').waitFor();
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await card('Tux').getByText(`Bought: order ${before}.`).waitFor();
  expect(store.orders.orders).toHaveLength(before + 1);
  expect(new Set(keys).size).toBe(1);
});

it('after a reload, Buy repeats a pending purchase with its key although the toy is sold out', async () => {
  store.catalog.products.set('Kite', { price: 3, quantity: 2 });
  await store.catalog.sell('Kite', 0);
  const before = store.orders.orders.length;
  const keys = [];
  await page.route('**/orders', async (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    if (keys.length === 1) {
      await route.fetch();
      await route.abort();
    } else if (keys.length === 2) {
      await route.fulfill({ status: 429, json: { error: { message: 'too many requests' } } });
    } else await route.continue();
  });
  const buy = page.getByRole('button', { name: 'Buy Kite' });

  await page.getByLabel('How many of Kite').fill('2');
  await buy.click();
  await card('Kite').getByText('The shop cannot be reached.').waitFor();
  await store.catalog.sell('Kite', 2);

  await page.reload();
  await card('Kite').getByText('Your purchase of 2 is not confirmed yet.').waitFor();
  await card('Kite').getByText('Sold out').waitFor();
  expect(keys).toHaveLength(1);

  await buy.click();
  await card('Kite').getByText('Too many requests.').waitFor();
  await page.reload();
  await buy.click();
  await card('Kite').getByText(`Bought: order ${before}.`).waitFor();
  expect(keys).toEqual([keys[0], keys[0], keys[0]]);
  expect(store.orders.orders.slice(before)).toEqual([{ number: before, name: 'Kite', quantity: 2 }]);

  await page.reload();
  await page.getByRole('button', { name: 'Sold out: Kite' }).waitFor();
  expect(await card('Kite').locator('output').textContent()).toBe('');
});

it('buys no other quantity until a purchase that was in flight during a reload is dismissed', async () => {
  const keys = [];
  await page.route('**/orders', async (route) => {
    keys.push(route.request().headers()['idempotency-key']);
    if (keys.length > 1) await route.continue();
  });
  const buyTwo = async () => {
    await page.getByLabel('How many of Tux').fill('2');
    await page.getByRole('button', { name: 'Buy Tux' }).click();
  };
  const notice = card('Tux').getByText('Your purchase of 1 is not confirmed yet.');
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await expect.poll(() => keys.length).toBe(1);

  await page.reload();
  await buyTwo();
  await card('Tux').getByText('First repeat your purchase of 1, or dismiss it.').waitFor();
  await notice.waitFor();
  expect(keys).toHaveLength(1);

  await page.getByRole('button', { name: 'Dismiss the purchase of Tux' }).click();
  await notice.waitFor({ state: 'detached' });
  await buyTwo();
  await page.locator('#bought').getByText('2 × Tux').waitFor();
  expect(keys[1]).not.toBe(keys[0]);
});

/** Makes the next purchase of the page reach the shop, and loses its response. */
async function loseNextResponse() {
  const lose = async (route) => {
    await route.fetch();
    await route.abort();
  };
  await page.route('**/orders', lose, { times: 1 });
}

it('repeats a pending purchase in a tab that was already open, and then ends it in both', async () => {
  const other = await context.newPage();
  await other.goto(store.frontEnd.url);
  await other.getByRole('button', { name: 'Buy Tux' }).waitFor();
  const before = store.orders.orders.length;

  await loseNextResponse();
  await page.getByLabel('How many of Tux').fill('2');
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await card('Tux').getByText('The shop cannot be reached.').waitFor();

  await other.getByText('Your purchase of 2 is not confirmed yet.').waitFor();
  await other.getByRole('button', { name: 'Buy Tux' }).click();
  await other.getByText(`Bought: order ${before}.`).waitFor();
  await card('Tux').getByText('settled or dismissed in another tab').waitFor();
  expect(await card('Tux').innerText()).not.toContain('nothing is bought twice');
  expect(store.orders.orders.slice(before)).toEqual([{ number: before, name: 'Tux', quantity: 2 }]);
});

it('does not say that nothing was done after a 503 for a purchase whose outcome is unknown', async () => {
  const before = store.orders.orders.length;
  const buy = page.getByRole('button', { name: 'Buy Tux' });
  await loseNextResponse();
  await buy.click();
  await card('Tux').getByText('The shop cannot be reached.').waitFor();

  const unavailable = { status: 503, json: { error: { message: 'no leader: nothing was done' } } };
  await page.route('**/orders', (route) => route.fulfill(unavailable), { times: 1 });
  await buy.click();
  await card('Tux').getByText('Your earlier attempt may have succeeded.').waitFor();
  expect(await card('Tux').innerText()).toContain('Your purchase of 1 is not confirmed yet.');
  expect(await card('Tux').innerText()).not.toContain('nothing was done');

  await buy.click();
  await card('Tux').getByText(`Bought: order ${before}.`).waitFor();
  expect(store.orders.orders).toHaveLength(before + 1);
});

it('settles a purchase whose only attempt gets a 503', async () => {
  const givenUp = { status: 503, json: { error: { message: 'nothing was bought' } } };
  await page.route('**/orders', (route) => route.fulfill(givenUp), { times: 1 });
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await card('Tux').getByText('Nothing was bought.').waitFor();
  expect(await card('Tux').innerText()).not.toContain('not confirmed');
});

it('keeps a purchase pending after a 503 if another tab has repeated it meanwhile', async () => {
  const other = await context.newPage();
  await other.goto(store.frontEnd.url);
  await other.route('**/orders', (route) => route.abort());
  const first = Promise.withResolvers();
  await page.route('**/orders', first.resolve);
  await page.getByRole('button', { name: 'Buy Tux' }).click();

  await other.getByText('not confirmed yet').waitFor();
  await other.getByRole('button', { name: 'Buy Tux' }).click();
  await other.getByText('The shop cannot be reached.').waitFor();
  await page.waitForFunction(() => Object.values(localStorage).join().includes('isRepeated'));
  await (await first.promise).fulfill({ status: 503, json: { error: { message: 'nothing was bought' } } });
  await card('Tux').getByText('Your earlier attempt may have succeeded.').waitFor();
});

it('says when it leaves out older orders, and looks up an order as the page writes it', async () => {
  const orders = Array.from({ length: 10 }, (_, index) => ({
    number: 900 + index,
    name: 'Tux',
    quantity: 1,
  }));
  await page.evaluate((json) => localStorage.setItem('toystore.orders', json), JSON.stringify(orders));
  await page.reload();
  const note = page.getByText('Older orders are not listed.');
  expect(await note.isVisible()).toBe(false);

  const number = store.orders.orders.length;
  await page.getByRole('button', { name: 'Buy Tux' }).click();
  await note.waitFor();
  expect(await page.locator('#bought li').count()).toBe(10);

  for (const [typed, found] of [
    [`#${number}`, `Order ${number}: 1 × Tux`],
    ['order 9999', 'There is no order 9999.'],
  ]) {
    await page.getByLabel('Order number').fill(typed);
    await page.keyboard.press('Enter');
    await page.getByText(found).waitFor();
  }
});

it('buys beside six hidden tabs, and a tab catches up when it is shown again', async () => {
  // A headless browser shows all its tabs.
  const setHidden = (tab, value) =>
    tab.evaluate(`
      Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));`);
  store.catalog.products.set('Drum', { price: 3, quantity: 50 });
  await store.catalog.sell('Drum', 0);

  const tabs = [];
  while (tabs.length < 6) {
    const tab = await context.newPage();
    await tab.goto(store.frontEnd.url);
    await tab.getByRole('button', { name: 'Buy Drum' }).waitFor();
    await setHidden(tab, true);
    tabs.push(tab);
  }
  await page.getByRole('button', { name: 'Buy Drum' }).click();
  await card('Drum').getByText('Bought: order').waitFor();

  await store.catalog.sell('Drum', 8);
  await setHidden(tabs[0], false);
  await tabs[0].getByText(`${store.catalog.products.get('Drum').quantity} in stock`).waitFor();
});

it('warns while the front end or the catalog is down, and recovers automatically', async () => {
  await store.frontEnd.kill();
  await page.getByText('The connection is lost.').waitFor();
  await store.frontEnd.start();
  await page.getByText('The connection is lost.').waitFor({ state: 'hidden' });
  await store.catalog.stop();
  await page.getByText('The catalog cannot be reached right now.').waitFor();
  await store.catalog.start();
  await page.getByText('The catalog cannot be reached right now.').waitFor({ state: 'hidden' });
});

it('has no horizontal overflow or small touch targets from 320 to 1280 px', async () => {
  const heights = '[...document.querySelectorAll("button, input")].map((each) => each.offsetHeight)';
  for (const width of [320, 375, 768, 1280]) {
    await page.setViewportSize({ width, height: 700 });
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    expect(Math.min(...((await page.evaluate(heights)) as number[]))).toBeGreaterThanOrEqual(44);
  }
});

it('keeps a one-word name on one line from 320 to 1280 px', async () => {
  const heightOf = async (name: string) =>
    (await page.getByRole('heading', { name }).boundingBox())?.height;

  for (let width = 320; width <= 1280; width += 20) {
    await page.setViewportSize({ width, height: 700 });
    expect(await heightOf('Elephant'), `at ${width} px`).toBe(await heightOf('Tux'));
  }
});
