import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { fixtureConfigText, TestFolder } from '../testing/harness.ts';

/** Tests the handling of files in the data folder that another program has changed. */
let folder: TestFolder;
afterEach(() => folder.close());

const services = "'echo-a': { main, port: 0 }";
const place = (name: string): string => join(folder.data, name);

/** Creates a data folder with this file and no running `up`. */
function stopped(name: string, content: string): void {
  folder = new TestFolder(fixtureConfigText(services));
  mkdirSync(folder.data);
  writeFileSync(place(name), content);
}

describe('up.json', () => {
  it('a running up restores its run file after it is corrupted or removed', async () => {
    folder = new TestFolder(fixtureConfigText(services));
    const up = await folder.up();
    writeFileSync(place('up.json'), 'x');
    expect((await folder.run('ps')).code).toBe(0);
    writeFileSync(place('up.json'), '');
    const { code, err } = await folder.run('up');
    expect([code, err]).toEqual([1, expect.stringContaining(`runs already (pid ${up.pid})`)]);
    unlinkSync(place('up.json'));
    await expect.poll(() => existsSync(place('up.json'))).toBe(true);
    expect(await folder.run('down')).toMatchObject({ code: 0, out: expect.stringMatching(/^Stopped 3/) });
  });

  it('a corrupt run file is reported, and does not prevent the next up from starting', async () => {
    stopped('up.json', '{"id": 7}');
    const { code, err } = await folder.run('ps');
    expect([code, err]).toEqual([
      1,
      `${place('up.json')} cannot be read (it is not the record of a holdfast up), and no running ` +
        'holdfast up has mended it. Start one with: npx holdfast up\n',
    ]);
    await folder.up();
    expect((await folder.run('ps')).code).toBe(0);
  });

  it('makes up fail with a one-line error when it cannot be replaced', async () => {
    folder = new TestFolder(fixtureConfigText(services));
    mkdirSync(place('up.json'), { recursive: true });
    expect(await folder.run('up')).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(
        /^The data folder .* cannot be written \(EISDIR: .*\)\. Choose another .*\n$/,
      ),
    });
    expect(readdirSync(folder.data).toSorted()).toEqual(['logs', 'up.json']);
  });
});

describe('cluster.key', () => {
  const mend = 'remove it, and the next holdfast up makes a new one.\n';
  const rule = 'one line of 1 to 512 printable ASCII characters without spaces';

  it.each(['', 'one\ntwo\n', 'ключ'])('up rejects the invalid key file %j', async (content) => {
    stopped('cluster.key', content);
    const { code, out, err } = await folder.run('up');
    expect([code, out, err]).toEqual([1, '', `${place('cluster.key')} holds no key (${rule}): ${mend}`]);
  });

  it('up rejects a key file that is a directory', async () => {
    folder = new TestFolder(fixtureConfigText(services));
    mkdirSync(place('cluster.key'), { recursive: true });
    expect((await folder.run('up')).err).toBe(`${place('cluster.key')} cannot be read (EISDIR): ${mend}`);
  });

  it('up rejects an invalid CLUSTER_KEY variable', async () => {
    folder = new TestFolder(fixtureConfigText(services));
    const up = folder.start(['up'], { CLUSTER_KEY: 'two words' });
    expect((await up.exit).code).toBe(1);
    expect(up.err).toBe(`CLUSTER_KEY in the environment must be ${rule}: set it so, or unset it.\n`);
  });

  it('commands explain a key file that was changed or removed while up runs', async () => {
    folder = new TestFolder(fixtureConfigText(services));
    const up = await folder.up();
    const stop = `Put the old key back, or stop it with: kill ${up.pid}\n`;
    const spoils: [() => void, string][] = [
      [
        () => writeFileSync(place('cluster.key'), 'other'),
        `${place('cluster.key')} holds another key by now.`,
      ],
      [() => unlinkSync(place('cluster.key')), `${place('cluster.key')} is gone.`],
    ];
    for (const [spoil, why] of spoils) {
      spoil();
      for (const command of ['ps', 'down', 'up']) {
        const { code, err } = await folder.run(command);
        expect([code, err]).toEqual([1, `holdfast up (pid ${up.pid}) cannot be queried. ${why} ${stop}`]);
      }
    }
  });
});

describe("an instance's log file", () => {
  it.runIf(existsSync('/dev/full'))('resumes after a temporary write failure', async () => {
    folder = new TestFolder(fixtureConfigText("'echo-a': { main, port: 0, env: { MODE: 'chatty' } }"));
    mkdirSync(place('logs'), { recursive: true });
    symlinkSync('/dev/full', place('logs/echo-a-1.log'));
    const up = await folder.up();
    await up.sees(
      /The log of echo-a-1 cannot be written \(.*ENOSPC.*\): until it can, its lines are only here\.\n/,
    );
    unlinkSync(place('logs/echo-a-1.log'));
    // `holdfast logs` prints only the end, which this process replaces every second.
    await expect
      .poll(() => readFileSync(place('logs/echo-a-1.log'), 'utf8'))
      .toMatch(/^\S+Z \.\.\. \d+ lines are missing here: this file could not be written\.\n/m);
  });
});

it("strips control sequences from a service's error output", async () => {
  folder = new TestFolder(fixtureConfigText("'echo-a': { main, port: 0, env: { MODE: 'garish' } }"));
  folder.start(['up']);
  await expect.poll(async () => (await folder.run('ps')).out).toContain('no disk');
  const { out } = await folder.run('ps');
  const { err } = await folder.run('restart', 'echo-a');
  for (const text of [out, err]) {
    expect(text).toContain('Error: no disk');
    expect(text).not.toContain('\x1b');
  }
});
