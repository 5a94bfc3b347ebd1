import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { BackupTestProject } from '../testing/backup-project.ts';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

const projects = [];
function project(name) {
  projects.push(new BackupTestProject(name));
  return projects.at(-1);
}
afterEach(() => Promise.all(projects.splice(0).map((each) => each.close())));

const poll = { interval: 5 };
const partials = ({ path }) => fs.readdirSync(path).filter((name) => name.endsWith('.partial'));
const states = async (folder) => (await folder.rows()).map(({ state }) => state);

function store({ data }, path, content) {
  const file = join(data, path);
  fs.mkdirSync(join(file, '..'), { recursive: true });
  fs.writeFileSync(file, content);
  return file;
}

it('backs up one moment of running services, and restores it in another folder', async () => {
  const first = project();
  await first.up();
  const [source, copy] = [await first.client('source'), await first.client('copy')];
  let [acknowledged, isDone] = [0, false];
  const load = (async () => {
    for (let n = 1; !isDone; n++) {
      if ((await source.add(n)) && (await copy.add(n))) acknowledged = n;
      else await setTimeout(10);
    }
  })();
  await expect.poll(() => acknowledged, poll).toBeGreaterThan(5);
  const before = acknowledged;
  const archive = join(first.path, 'a.tgz');
  expect(await first.run('backup', 'a.tgz')).toMatchObject({ code: 0, err: '' });
  const after = acknowledged;
  await expect.poll(() => acknowledged, poll).toBeGreaterThan(after + 5);
  isDone = true;
  await load;
  expect(fs.statSync(archive).mode & 0o777).toBe(0o600);
  expect((await first.run('restore', 'a.tgz', '--yes')).err).toContain('Stop it with: npx holdfast down');

  const second = project();
  expect(await second.run('restore', archive)).toMatchObject({ code: 0, err: '' });
  await second.up();
  const [sources, copies] = [
    await (await second.client('source')).list(),
    await (await second.client('copy')).list(),
  ];
  expect(copies).toContain(before);
  expect(sources).toEqual(expect.arrayContaining(copies));
  expect(sources).not.toContain(acknowledged);
});

it('starts again only what it stopped, after an error and after kill -9', async () => {
  const folder = project();
  await folder.up();
  await folder.run('stop', 'copy');
  const link = join(folder.data, 'data/dangling');
  fs.symlinkSync('missing', link);
  const failed = await folder.run('backup', 'a.tgz');
  expect(failed).toMatchObject({ code: 1, err: expect.stringMatching(/^No backup was written.*dangling/) });
  expect(await states(folder)).toEqual(['ready', 'stopped']);

  fs.rmSync(link);
  fs.truncateSync(store(folder, 'data/large', ''), 2 ** 33);
  const backup = folder.start(['backup', 'a.tgz'], {}, { detached: true });
  await expect.poll(() => states(folder), poll).toEqual(['stopped', 'stopped']);
  process.kill(-backup.pid, 'SIGKILL');
  await expect.poll(() => states(folder), poll).toEqual(['ready', 'stopped']);
  await expect.poll(() => partials(folder), poll).toEqual([]);
  expect(fs.existsSync(join(folder.path, 'a.tgz'))).toBe(false);
});

it('stops a gateway that has a transaction log, and restores that log', async () => {
  const folder = new TestFolder(fixtureConfigText(twoServicesConfig));
  projects.push(folder);
  const log = store(folder, 'data/gateway/gateway-coordinator.sqlite', 'old');
  store(folder, 'data/echo-b/note', 'old');
  await folder.up();
  const { pid } = await folder.row('gateway');
  expect(await folder.run('backup', 'a.tgz')).toMatchObject({ code: 0, err: '' });
  const gateway = await folder.row('gateway');
  expect([gateway.state, gateway.pid === pid]).toEqual(['ready', false]);
  await folder.run('down');
  fs.writeFileSync(log, 'new');
  expect((await folder.run('restore', 'a.tgz', '--yes')).code).toBe(0);
  expect(fs.readFileSync(log, 'utf8')).toBe('old');
});

it.runIf(fs.existsSync('/dev/shm'))(
  'restores into a store that is a link to another file system',
  async () => {
    const folder = project();
    const disk = fs.mkdtempSync('/dev/shm/holdfast-');
    onTestFinished(() => fs.rmSync(disk, { recursive: true }));
    fs.mkdirSync(folder.data);
    fs.symlinkSync(disk, join(folder.data, 'data'));
    const note = store(folder, 'data/source/note', 'old');
    await folder.run('backup', 'a.tgz');
    fs.writeFileSync(note, 'new');
    expect(await folder.run('restore', 'a.tgz', '--yes')).toMatchObject({ code: 0, err: '' });
    expect([fs.readFileSync(note, 'utf8'), fs.readdirSync(disk)]).toEqual([
      'old',
      ['.identity', '.restore-id', 'source'],
    ]);
  },
);

it('names the services whose DATABASE_FILE in .env is outside the backup', async () => {
  const folder = project();
  folder.write('.env', 'DATABASE_FILE=app.sqlite');
  expect((await folder.run('backup', 'a.tgz')).err).toMatch(/no data .* databases of source .*, copy/);
  store(folder, 'data/source/note', 'old');
  expect((await folder.run('backup', 'a.tgz')).out).toMatch(
    /lacks the databases of source .*app.sqlite.*, copy/,
  );
  folder.write('.env', 'DATABASE_FILE=.holdfast/data/app.sqlite');
  expect((await folder.run('backup', 'b.tgz')).out).toMatch(/a backup of \S+\n$/);
});

it('replaces no backup of the engines once they have begun empty beside other data', async () => {
  const folder = project();
  const control = 'engines/postgres-1/data/global/pg_control';
  store(folder, 'data/source/note', 'kept');
  store(folder, control, 'cluster1 at first');
  await folder.run('backup', 'a.tgz');

  store(folder, control, 'cluster1 later');
  expect((await folder.run('backup', 'a.tgz', '--yes')).code).toBe(0);

  store(folder, control, 'cluster2 at first');
  expect((await folder.run('backup', 'a.tgz', '--yes')).err).toContain('is a backup of other data');
});

it('changes nothing unless the archive is intact, fits the project and is confirmed', async () => {
  const folder = project();
  const note = store(folder, 'data/source/note', 'old');
  await folder.run('backup', 'a.tgz');
  expect((await folder.run('backup', 'a.tgz')).err).toContain('exists: choose another name');
  fs.writeFileSync(note, 'new');
  const later = store(folder, 'engines/redis-1/cache', 'new');
  folder.write('cut.tgz', fs.readFileSync(join(folder.path, 'a.tgz')).subarray(0, -4));
  const refused = async (sentence, ...args) => {
    const { code, err } = await folder.run('restore', ...args);
    expect([code, fs.readFileSync(note, 'utf8')]).toEqual([1, 'new']);
    expect(err).toContain(`${sentence}\nNothing was changed.`);
  };
  await refused('Add --yes to confirm that.', 'a.tgz');
  await refused('cut.tgz is truncated.', 'cut.tgz', '--yes');
  await refused('There is no file b.tgz.', 'b.tgz', '--yes');
  folder.write('package.json', '{ "name": "other", "type": "module" }');
  await refused('another project. If that is intended, add --name numbers', 'a.tgz', '--yes');
  expect((await folder.run('restore', 'a.tgz', '--yes', '--name', 'numbers')).code).toBe(0);
  expect([fs.readFileSync(note, 'utf8'), fs.existsSync(later)]).toEqual(['old', false]);
});

it('keeps up from starting on a restore that was killed, until the restore is repeated', async () => {
  const folder = project();
  const note = store(folder, 'data/source/note', 'old');
  await folder.run('backup', 'a.tgz');
  // Deleting this many files takes long enough for the process to be killed during the deletion.
  for (let n = 0; n < 20_000; n++) fs.linkSync(note, join(folder.data, `data/source/${n}`));
  const restore = folder.start(['restore', 'a.tgz', '--yes']);
  const watcher = fs.watch(folder.data, (_, name) => name === 'restoring' && restore.child.kill('SIGKILL'));
  expect((await restore.exit.finally(() => watcher.close())).signal).toBe('SIGKILL');
  for (const command of [['up'], ['backup', 'b.tgz']]) {
    expect((await folder.run(...command)).err).toContain('was interrupted, so its data is incomplete');
  }
  expect((await folder.run('restore', 'a.tgz', '--yes')).code).toBe(0);
  expect(fs.readdirSync(join(folder.data, 'data/source'))).toEqual(['note']);
  await folder.up();
});

it('needs about the same memory for ten times the data', async () => {
  const folder = project();
  const report = "process.on('exit', () => console.error(process.resourceUsage().maxRSS))";
  const env = { NODE_OPTIONS: `--import ${folder.write('report.mjs', report)}` };
  const peakMiB = async (...args) => {
    const cli = folder.start([...args, 'a.tgz', '--yes'], env);
    expect((await cli.exit).code, cli.err).toBe(0);
    return Number(cli.err) / 1024;
  };
  const peaks = [];
  for (const sizeMiB of [25, 250]) {
    fs.truncateSync(store(folder, 'data/source/large', randomBytes(2 ** 20)), sizeMiB * 2 ** 20);
    peaks.push(Math.max(await peakMiB('backup'), await peakMiB('restore')));
  }
  expect(peaks[1]).toBeLessThan(peaks[0] + 100);
}, 600_000);
