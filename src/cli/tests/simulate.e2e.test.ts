import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const root = join(import.meta.dirname, '../../..');

/** Creates the shop project that `init` writes, on free ports. */
function shop() {
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  folder.linkPackages('holdfast', 'zod');
  cpSync(join(root, 'templates/app'), join(folder.path, 'app'), { recursive: true });
  folder.write('package.json', '{ "type": "module" }');
  const ports = 'registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,';
  folder.write(
    'holdfast.config.ts',
    readFileSync(join(root, 'templates/holdfast.config.ts'), 'utf8').replace('services:', `${ports} $&`),
  );
  const edit = (name, from, to) => {
    const text = readFileSync(join(folder.path, name), 'utf8');
    expect(text).toMatch(from);
    folder.write(name, text.replace(from, to));
  };
  return { folder, edit };
}

it('passes the shop, with the same trace in one worker and in two', async () => {
  const { folder } = shop();
  const { code, out } = await folder.run('simulate', '--seeds', '4', '--workers', '2');
  expect(out).toMatch(/orders\.place +ok \d+.*\nFaults: \w+ \d+.*\n4 seeds passed/);
  expect(code).toBe(0);
  const { traceHash } = JSON.parse(
    (await folder.run('simulate', '--seeds', '4', '--workers', '1', '--json')).out,
  );
  expect(out).toContain(`trace ${traceHash}`);
}, 600_000);

it('finds a missing compensation, and prints a command that replays it', async () => {
  const { folder, edit } = shop();
  edit('app/checkout.ts', /compensate: .*/, '');
  const { code, err } = await folder.run('simulate', '--workers', '1', '--config', 'holdfast.config.ts');
  expect(err).toMatch(/^Seed 1 fails without any fault: The charges differ.*seed-1\.html\n/s);
  expect(err).toMatch(/^Replay it with: npx holdfast --config \S+\.config\.ts simulate --seed 1$/m);
  expect(code).toBe(1);
});

it('explores the scenario, and finds a consumer that inserts twice after a crash', async () => {
  const { folder, edit } = shop();
  const effect = 'effect: ({ payload }, { database }) => database';
  edit('app/mail.ts', /shareTransaction:.*\s+handle: .*=> tx/, effect);
  edit('app/scenario.ts', /settleMs:/, "faults: ['crash'], $&");
  const { code, err } = await folder.run(
    'simulate',
    '--replay',
    'invariant:The-mails-differ-from-the-orders',
  );
  expect(err).toMatch(/mail-\d crashes after a commit to mails: The mails differ/);
  expect(code).toBe(1);
}, 600_000);

it('generates calls that the shop passes, with the settings of its scenario', async () => {
  const { folder, edit } = shop();
  edit('app/scenario.ts', /settleMs:/, "faults: ['delay'], $&");
  const aimed = ['--generated', '--only', 'payments.refund', '--strict'];
  const { code, out } = await folder.run('simulate', ...aimed, '--seeds', '5', '--workers', '1');
  expect(out).toMatch(/mail\.inbox.*orders\.place.*payments\.refund.*Faults: delay \d+\.\n5 seeds passed/s);
  expect(out).toMatch(/Explored 4 of 4 operations.* ran only undisturbed/);
  expect(code).toBe(0);
}, 600_000);

it('reports a finding as JSON and JUnit, with a command that replays it', async () => {
  const { folder, edit } = shop();
  edit('app/mail.ts', /const mails =/, "throw new Error('<broken>'); $&");
  edit('app/scenario.ts', /settleMs:/, 'faults: [], $&');
  const replay = ['simulate', '--generated', '--seed', '1', '--replay', 'error:mail.inbox'];
  const { code, out, err } = await folder.run(
    ...replay,
    '--json',
    '--junit',
    'out/junit.xml',
    '--budget',
    '600',
  );

  expect(JSON.parse(out)).toMatchObject({ passed: false, exploration: { findings: [{ check: 'error' }] } });
  expect(err).toContain(`Replay it with: npx holdfast ${replay.join(' ')}\n`);
  expect(readFileSync(join(folder.path, 'out/junit.xml'), 'utf8')).toMatch(
    /failures="1".*name="error:mail.inbox"><failure.*&#60;broken&#62;/s,
  );
  expect(code).toBe(1);
});

it.each([
  [['--budget', '2m'], '--budget must be a whole number from 1, not "2m".'],
  [['--seeds', 'many'], '--seeds must be a whole number from 1, not "many".'],
  [['--update'], '--update needs --accept, the file to write.'],
  [['nope.ts'], 'There is no system and no file nope.ts.'],
  [['--postgres'], '--postgres needs a URL, or DATABASE_URL.'],
])('refuses %j', async (args, message) => {
  expect(await shop().folder.run('simulate', ...args)).toMatchObject({ code: 2, err: `${message}\n` });
});

it('runs the same scenario in a drill of real processes', async () => {
  const { folder } = shop();
  await folder.up();
  const { out } = await folder.run('drill', 'kill');
  expect(out).toMatch(/[1-9]\d+ operations.*workload +kept.*invariant +kept/s);
});
