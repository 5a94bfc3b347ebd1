import { expect, it, onTestFinished } from 'vitest';
import { openBrowser } from '../../application/service/testing/browser/index.ts';
import { fixtureServiceUrl, TestFolder } from '../testing/harness.ts';

const config = `export default {
  systems: [{
    name: 'broken',
    showcase: new URL('broken.mjs', import.meta.url),
    services: { broken: { main: new URL('${fixtureServiceUrl}'), port: 0 } },
  }],
  registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: { port: 0 },
};`;

it('names no command of npm on the front page of a project of pnpm', async () => {
  const folder = new TestFolder(config, { HOLDFAST_STARTED_AS: 'pnpm holdfast' });
  onTestFinished(() => folder.close());
  folder.write('broken.mjs', "throw new Error('Broken.');");
  const up = await folder.up();
  const { origin } = new URL(/See it all: (\S+)/.exec(await up.line(/See it all/))[1]);
  const browser = await openBrowser();
  onTestFinished(() => browser.close());

  const page = await browser.newPage();
  await page.goto(`${origin}/start`);
  await page.getByText('need your token').waitFor();

  const text = await page.getByRole('main').innerText();
  expect(text).toContain('the address that pnpm holdfast up printed');
  expect(text).toContain('See: pnpm holdfast logs console');
  expect(text).not.toMatch(/\bnp[mx] /);
});
