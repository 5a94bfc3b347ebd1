import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

let folder: TestFolder;

describe('holdfast load on a running topology', () => {
  beforeAll(async () => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
    await folder.up();
  });
  afterAll(() => folder.close());

  it('passes the options and instances to the load generator, and shows progress', async () => {
    const { code, out, err } = await folder.run('load', 'pair');
    const { port } = await folder.row('echo-a-1');
    const { options, instances } = JSON.parse(out) as { options: unknown; instances: unknown[] };
    expect([code, options]).toEqual([0, {}]);
    expect(instances).toHaveLength(2);
    expect(instances[0]).toEqual({ name: 'echo-a-1', address: `http://127.0.0.1:${port}` });
    expect(err.split('\n')).toHaveLength(11);
    expect(err).toMatch(/^ 10 % {2}1 done\n 20 % {2}2 done\n/);
  });

  it('kills an instance, which is started again', async () => {
    const { restarts } = await folder.row('echo-a-2');
    expect(await folder.run('load', 'pair', '--kill', 'echo-a-2')).toMatchObject({ code: 0 });
    await expect.poll(async () => (await folder.row('echo-a-2')).state).toBe('ready');
    expect((await folder.row('echo-a-2')).restarts).toBe(restarts + 1);
    const unknown = await folder.run('load', 'pair', '--kill', 'echo-c');
    expect(unknown).toMatchObject({ code: 1, err: expect.stringMatching(/^There is no .* echo-c\./) });
  });

  it('prints the partial results on Ctrl-C', async () => {
    const load = folder.start(['load', 'pair', '--endless']);
    await load.sees(/100 %/);
    load.child.kill('SIGINT');
    expect(await load.exit).toEqual({ code: 7, signal: null });
    expect(load.out).toContain('"endless":true');
  });
});

describe('holdfast load', () => {
  beforeAll(() => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
  });
  afterAll(() => folder.close());

  it('lists the systems and their options in the help', async () => {
    expect((await folder.run('--help')).out).toMatch(/\n {2}load <system> +put a system under load/);
    expect((await folder.run('load')).err).toMatch(
      /Usage: holdfast load <system>.*\n[\s\S]* pair +asks and checks/,
    );
    const { out } = await folder.run('load', 'pair', '--help');
    expect(out).toMatch(/^Usage: holdfast load pair \[options\]\n[\s\S]* --kill <instance> +kills it\n/);
  });

  it('accepts --config in any position', async () => {
    const elsewhere = new TestFolder();
    const config = ['--config', `${folder.path}/holdfast.config.ts`];
    try {
      const runs = [
        ['load', 'pair', ...config],
        [...config, 'load', 'pair'],
        ['load', ...config, 'pair'],
      ];
      for (const args of runs)
        expect(await elsewhere.run(...args), args.join(' ')).toMatchObject({ code: 0 });
    } finally {
      await elsewhere.close();
    }
  });

  it.each([
    [['pari'], "Unknown command 'pari'. Did you mean pair? See: npx holdfast load --help\n"],
    [
      ['pair', '--kil', 'x'],
      "Unknown option '--kil'. Did you mean --kill? See: npx holdfast load pair --help\n",
    ],
    [['pair', '--kill', ''], 'Kill whom? See: npx holdfast load pair --help\n'],
  ])('exits with code 2 for the invalid arguments %j', async (args, expected) => {
    expect(await folder.run('load', ...args)).toEqual({ code: 2, out: '', err: expected });
  });

  it('rejects --kill when no topology is running', async () => {
    const { code, err } = await folder.run('load', 'pair', '--kill', 'echo-a-1');
    expect([code, err]).toEqual([1, 'Nothing runs here. Start it with: npx holdfast up\n']);
  });

  it('explains a missing or broken config', async () => {
    const broken = new TestFolder('export default {{{');
    const none = new TestFolder();
    try {
      expect(await broken.run('load', 'pair')).toMatchObject({
        code: 1,
        err: expect.stringMatching(/^The config cannot be read:\n.*holdfast\.config\.ts:1:17 /),
      });
      expect((await broken.run('load', '--help')).code).toBe(0);
      expect(await none.run('load')).toMatchObject({
        code: 1,
        err: expect.stringMatching(/^There is no holdfast\.config\.ts here/),
      });
    } finally {
      await broken.close();
      await none.close();
    }
  });
});
