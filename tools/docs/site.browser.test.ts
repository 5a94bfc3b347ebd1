import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import express from 'express';
import { openBrowser } from 'holdfast/service/testing/browser';
import { expect, it, onTestFinished } from 'vitest';
import { nodeOutput } from '../../src/application/service/testing/index.ts';

it('builds a site with navigation, search, an API reference and llms.txt', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-site-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await nodeOutput([path.join(import.meta.dirname, '../site/main.ts'), folder], { plain: true });
  expect(readFileSync(path.join(folder, 'llms.txt'), 'utf8')).toContain('[Jobs and schedules](');

  const server = express().use(express.static(folder)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${server.address().port}/`, { waitUntil: 'networkidle' });
  await page.locator('.VPSidebar').getByRole('link', { name: 'Tutorial' }).click();
  await page.getByRole('heading', { name: 'Find the bug' }).waitFor();
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill('defineJob');
  await page.locator('.result[href*="api/holdfast/functions/defineJob"]').first().click();
  await page.getByText("defineJob('remind'").waitFor();
}, 600_000);
