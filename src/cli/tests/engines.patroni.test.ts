import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { TestFolder, testWaitTimeoutMs, untilExited } from '../testing/harness.ts';
import { postmasterPid, waitForPostgresPrimary } from '../testing/patroni.ts';

const entry = (name: string) => import.meta.resolve(`holdfast/${name}`);
const config = `export default {
  services: { notes: { module: './notes.mts', env: { DATABASE_URL: '{postgres}', CACHE_URL: '{redis}' } } },
  registry: false, gateway: false, collector: false, console: false,
};`;
const service = `
  import { DistributedCache } from '${entry('cache')}';
  import { defineService } from '${entry('service')}';
  export default defineService({
    name: 'notes',
    database: { migrations: [['CREATE TABLE notes (text TEXT)']] },
    async http(app, { database, host }) {
      const redis = process.env.CACHE_URL;
      const cache = await DistributedCache.open({ name: 'n', clock: host.clock, ttlMs: 600000, redis });
      app.addHook('onClose', async () => cache.close());
      app.post('/', async () => {
        await database.insertInto('notes').values({ text: 'stored' }).execute();
        return {};
      });
      app.get('/', () => database.selectFrom('notes').selectAll().execute());
      app.get('/cached', async () => [await cache.get('key'), await cache.set('key', 'cached')].slice(0, 1));
    },
  });`;

let folder: TestFolder;
afterEach(() => folder.close());

/** Finds the database server processes by their working directory, which is inside the data folder. */
function enginePids(): number[] {
  const args = ['/proc', '-maxdepth', '2', '-name', 'cwd', '-lname', `${folder.data}/*`];
  return [...spawnSync('find', args, { encoding: 'utf8' }).stdout.matchAll(/\d+/g)].map(Number);
}

it('runs the engines for a service, keeps their data, and leaves no process behind', async () => {
  folder = new TestFolder(config);
  folder.write('notes.mts', service);
  const request = async (path: string, method = 'GET') =>
    (await fetch(`http://127.0.0.1:${(await folder.row('notes-1')).port}${path}`, { method })).json();

  // When the test runs as root, the database servers run first as another user and then in a user namespace,
  // so they need access to the folder.
  chmodSync(folder.path, 0o755);
  const killed = await folder.up(['--engines']);
  const engines = (await folder.rows()).filter(({ role }) => role === 'engine');
  expect(engines.map(({ state }) => state)).toEqual(Array(10).fill('ready'));
  await request('/', 'POST');
  await expect.poll(() => request('/cached')).toEqual(['cached']);
  expect((await folder.run('db', 'status')).out).toMatch(/notes +postgres.* primary/);
  const pids = [...enginePids(), ...(await folder.pids())];
  expect(pids).toContain(postmasterPid(folder, await waitForPostgresPrimary(folder)));
  killed.child.kill('SIGKILL');
  await untilExited(pids, testWaitTimeoutMs);

  chmodSync(folder.path, 0o700);
  const stopped = await folder.up(['--engines']);
  expect(await request('/')).toEqual([{ text: 'stored' }]);
  stopped.child.kill('SIGINT');
  expect((await stopped.exit).code).toBe(0);
  await expect.poll(enginePids).toEqual([]);
}, 240_000);
