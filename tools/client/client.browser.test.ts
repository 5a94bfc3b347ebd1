import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { newSqlite } from 'holdfast/database/testing';
import { ServiceProcess } from 'holdfast/service/testing';
import { openBrowser } from 'holdfast/service/testing/browser';
import { expect, it, onTestFinished } from 'vitest';
import { resolveTopology } from '../../src/operations/topology/index.ts';
import { bundleForBrowser } from './testing/bundle.ts';
import { PhotoAlbumTestApi } from './testing/contracts.ts';

const script = `
import { createClient } from 'holdfast/client';
import 'holdfast/events';
import 'holdfast/jobs';
import { PhotoAlbumTestApi } from './contracts.ts';
window.album = createClient(PhotoAlbumTestApi);
window.photos = [];
window.follow = async () => { for await (const photo of album.follow()) photos.push(photo); };
window.add = () => album.add(undefined, { file: new Blob([new Uint8Array(2e6)], { type: 'image/png' }) });`;

async function start(main: string, env: Record<string, string>): Promise<ServiceProcess> {
  const service = new ServiceProcess(main, { env: { CLUSTER_KEY: 'key-of-the-album-test', ...env } });
  onTestFinished(async () => void (await service.kill()));
  return service.start();
}

it('signs in with a cookie, uploads, and follows a stream from another instance that is killed', async () => {
  const files = mkdtempSync(path.join(tmpdir(), 'holdfast-client-'));
  const database = await newSqlite();
  onTestFinished(() => rmSync(files, { recursive: true }));
  onTestFinished(() => database.remove());
  writeFileSync(path.join(files, 'index.html'), '<script type="module" src="/app/page.js"></script>');
  // Tree shaking is disabled to mimic a development server, which loads every module in full.
  writeFileSync(path.join(files, 'page.js'), await bundleForBrowser(script, { treeshake: false }));
  const { routes } = resolveTopology({
    services: { album: { module: './album.ts', api: PhotoAlbumTestApi } },
  }).gateway;
  const config = path.join(files, 'gateway.json');
  writeFileSync(config, JSON.stringify({ routes, pages: [{ prefix: '/app', files }] }));
  const env = { HOLDFAST_REGISTRY: (await start('src/servers/registry/main.ts', {})).url };
  const [gateway, ...instances] = await Promise.all([
    start('src/servers/gateway/main.ts', { ...env, HOLDFAST_GATEWAY_CONFIG: config }),
    ...[1, 2].map(() => start('tools/client/testing/main.ts', { ...env, ...database.env })),
  ]);
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  await page.goto(`${gateway.url}/app/`);
  expect(errors).toEqual([]);
  const poll = (code: string) => expect.poll(() => page.evaluate(code));

  await poll('add().catch(({ code }) => code)').toBe('unauthenticated');
  await page.evaluate("album.signIn({ name: 'ada' }).then(() => void follow())");
  expect(await page.evaluate('document.cookie')).toBe('');
  await page.evaluate('add()');
  await poll('photos').toMatchObject([{ id: 1, owner: 'ada', bytes: 2_000_000 }]);

  const streaming = await page.evaluate('photos[0].pid');
  let count = 1;
  await expect.poll(() => ++count && page.evaluate('add()')).not.toBe(streaming);
  await poll('photos.length').toBe(count);

  await instances.find(({ pid }) => pid === streaming)?.kill();
  await poll('add().catch(() => 0)').toBeGreaterThan(0);
  await poll('photos.map(({ id }) => id)').toEqual(
    Array.from({ length: count + 1 }, (_, index) => index + 1),
  );
  expect(await page.evaluate('photos.at(-1).pid')).not.toBe(streaming);

  expect(await page.evaluate('album.leave.response().then(({ status }) => status)')).toBe(303);
  await poll('add().catch(({ code }) => code)').toBe('unauthenticated');
});
