import type { Locator } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../foundation/std/index.ts';
import { type ConsoleUnderTest, openSyntheticConsole } from './testing/watched.ts';

/** Tests the map and the charts with more services than fit into the window. */

const services = 48;

let watched: ConsoleUnderTest;
beforeAll(async () => {
  watched = await openSyntheticConsole(services, 1);
  await watched.page.setViewportSize({ width: 1280, height: 800 });
});
afterAll(() => watched?.close());

const soon = <Value>(read: () => Promise<Value>) => expect.poll(read);

const boxOf = (service: number): Locator =>
  watched.page.getByRole('link', { name: new RegExp(`^s${service} `) });

async function isInView(service: number): Promise<boolean> {
  const map = must(await watched.page.locator('.map').boundingBox(), 'the map');
  const { x, y, width, height } = must(await boxOf(service).boundingBox(), 'a box');
  return x >= map.x && y >= map.y && x + width <= map.x + map.width && y + height <= map.y + map.height;
}

async function openMap(): Promise<void> {
  await watched.go('/topology');
  await soon(() => watched.page.locator('.edge').count()).toBe(services - 1);
  expect([await isInView(0), await isInView(services - 1)]).toEqual([true, false]);
}

it('the map fits all services on demand, and keeps the selection in view', async () => {
  const { page } = watched;
  await openMap();
  await page.getByRole('button', { name: 'Fit View' }).click();
  await soon(() => isInView(services - 1)).toBe(true);
  await boxOf(services - 1).click();
  const drawer = must(
    await page.getByRole('region', { name: /^Instances of/ }).boundingBox(),
    'its instances',
  );
  await soon(() => isInView(services - 1)).toBe(true);
  expect((await boxOf(services - 1).boundingBox())?.y).toBeLessThan(drawer.y);
});

it('the map scrolls to the service with the keyboard focus', async () => {
  const { page } = watched;
  await openMap();
  await page.getByRole('button', { name: 'Zoom In' }).focus();
  await page.keyboard.press('Shift+Tab');
  await soon(() => isInView(services - 1)).toBe(true);
  await page.keyboard.press('Enter');
  await page.getByRole('region', { name: `Instances of s${services - 1}` }).waitFor();
  await soon(() => isInView(services - 1)).toBe(true);
});

it('charts share one cursor, and follow the colour scheme', async () => {
  const { page } = watched;
  await watched.go('/');
  /** Whether the first chart contains the current fill colour of the style sheet. */
  const isFilled = () =>
    page.evaluate<boolean>(`{
      const canvas = document.querySelector('.chart canvas');
      const colour = getComputedStyle(canvas).getPropertyValue('--shoal').slice(1);
      const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
      new Uint8Array(data.buffer).toHex().includes(colour + 'ff');
    }`);
  await soon(isFilled).toBe(true);
  await page.locator('.plot').first().hover();
  const moments = page.locator('.chart time');
  await soon(() => moments.count()).toBe(2);
  expect(new Set(await moments.allInnerTexts()).size).toBe(1);
  await page.emulateMedia({ colorScheme: 'dark' });
  await soon(isFilled).toBe(true);
  await page.mouse.move(0, 0);
  await soon(() => moments.count()).toBe(0);
});

it('serves its icon without the token, also as /favicon.ico', async () => {
  const response = await fetch(new URL('/favicon.ico', watched.page.url()));
  expect(response.status).toBe(200);
  expect(response.headers.get('content-type')).toContain('image/svg+xml');
});
