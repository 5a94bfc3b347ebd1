import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../../src/application/service/testing/index.ts';
import {
  giftCardGuideCliArguments,
  giftCardGuideExpectedReport,
  recordedApiKey,
  writeGiftCardSampleApp,
} from './testing/gift-cards.ts';

/**
 * The recorded traffic and the OpenAPI document point to a decoy server, which must receive no connection.
 */
async function giftCards() {
  const project = new TestFolder();
  const cwd = project.path;
  const connections = [];
  const decoy = createServer((socket) => connections.push(socket.destroy())).listen(0, '127.0.0.1');
  await once(decoy, 'listening');
  onTestFinished(async () => {
    decoy.close();
    await project.close();
    expect(connections).toEqual([]);
  });

  const holdfast = async (...args) => {
    const { code, out, err } = await project.run(...args, '--workers', '1');
    return { code, text: out + err };
  };
  return {
    cwd,
    holdfast,
    correct: writeGiftCardSampleApp(cwd, `http://127.0.0.1:${decoy.address().port}`),
  };
}

it('goes from a recording to a fix, as the guide does', async () => {
  const { cwd, holdfast, correct } = await giftCards();
  const found = await holdfast(...giftCardGuideCliArguments);
  expect(found.code).toBe(1);
  expect(found.text).toContain(giftCardGuideExpectedReport.split('\n')[0]);

  const pages = globSync(`${cwd}/.holdfast/simulations/*`).map((file) => readFileSync(file, 'utf8'));
  expect(pages.join()).toContain('[hidden]');
  expect(found.text + pages).not.toContain(recordedApiKey);

  correct();
  expect(await holdfast(...giftCardGuideCliArguments, '--seeds', '3')).toMatchObject({ code: 0 });
});

it('finds the same bug from an OpenAPI document', async () => {
  const { holdfast } = await giftCards();
  const { code, text } = await holdfast(
    ...giftCardGuideCliArguments.slice(0, -2),
    '--openapi',
    'openapi.json',
  );
  expect(text).toContain('after reading `cards` (server.js:13)');
  expect(code).toBe(1);
});
