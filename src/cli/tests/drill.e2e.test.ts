import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DrillEvent } from '../../operations/control/index.ts';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

let folder: TestFolder;

/** Returns the distinct states of all processes. */
const states = async () => [...new Set((await folder.rows()).map(({ state }) => state))];

describe('holdfast drill on a running topology', () => {
  beforeAll(async () => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
    await folder.up();
  });
  afterAll(() => folder.close());

  it('kills each redundant instance under load, and reports a verdict', async () => {
    const { code, out, err } = await folder.run('drill', 'kill', 'pair', '--json');
    expect([code, err]).toEqual([0, '']);
    const events = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as DrillEvent);
    const told = events.flatMap((event) => {
      if (event.type === 'phase') return [event.phase];
      return event.type === 'broken' || event.type === 'healed' ? [event.text] : [];
    });
    expect(told).toEqual([
      ...['warming-up', 'breaking', 'killed: echo-a-1', 'killed: echo-a-2', 'healing'],
      ...['healed: all are ready', 'calming-down', 'checking'],
    ]);
    const last = events.at(-1);
    const report = last?.type === 'verdict' ? last.report : undefined;
    expect(report).toMatchObject({ drill: 'kill', system: 'pair', ok: true, errors: 0 });
    expect(report?.operations).toBeGreaterThan(50);
    expect(report?.checks.map(({ name }) => name)).toEqual(['no-errors', 'satisfied']);
    const file = `${folder.data}/drills/pair-kill`;
    expect(JSON.parse(readFileSync(`${file}.json`, 'utf8'))).toEqual(report);
    // The report must be written before the verdict is published.
    expect(statSync(`${file}.html`).mtimeMs).toBeLessThanOrEqual(last?.atMs ?? 0);
    expect(readFileSync(`${file}.html`, 'utf8')).toMatch(/<h1>kill of pair: .*passed[\s\S]*<img/);
  });

  it('fails with the counterexample of a violated check, and reports a failed clean-up', async () => {
    const drill = folder.start(['drill', 'rolling-restart'], {
      VERDICT: '<b>1</b> answer is lost',
      LEFT_BEHIND: 'The client stays.',
    });
    expect((await drill.exit).code).toBe(1);
    expect(drill.out).toMatch(/^rolling-restart of pair: /);
    expect(drill.out).toMatch(/FAILED {2}\d+ operations, no errors, longest stall/);
    expect(drill.out).toMatch(
      /\n {4}no-errors +kept\n {4}satisfied +BROKEN\n {6}<b>1<\/b> answer is lost\n/,
    );
    expect(drill.out).toMatch(/\n {4}clean-up +BROKEN\n {6}The client stays\.\n/);
    const page = readFileSync(`${folder.data}/drills/pair-rolling-restart.html`, 'utf8');
    expect(page).toContain('&#60;b&#62;1&#60;/b&#62; answer is lost');
  });

  it('fails with the reason when a check cannot be evaluated', async () => {
    const drill = folder.start(['drill', 'rolling-restart'], { NOT_JUDGED: 'Nobody asked for it.' });
    expect((await drill.exit).code).toBe(1);
    expect(drill.out).toMatch(
      /FAILED .*\n {4}no-errors +kept\n {4}satisfied +NOT JUDGED\n {6}Nobody asked for it\.\n/,
    );
    const file = `${folder.data}/drills/pair-rolling-restart`;
    expect(readFileSync(`${file}.html`, 'utf8')).toMatch(/not judged<.*Nobody asked for it\./);
    const report = JSON.parse(readFileSync(`${file}.json`, 'utf8')) as object;
    expect(report).toMatchObject({
      ok: false,
      checks: [{ name: 'no-errors' }, { name: 'satisfied', notJudged: 'Nobody asked for it.' }],
    });
  });

  it('prints the verdict even when the report cannot be written', async () => {
    const reports = `${folder.data}/drills`;
    rmSync(reports, { recursive: true });
    writeFileSync(reports, '');
    const { code, out, err } = await folder.run('drill', 'kill');
    rmSync(reports);
    expect(code).toBe(0);
    expect(out).toMatch(/passed {2}\d+ operations/);
    expect(err).toMatch(/^The report cannot be written: /);
  });

  it('rejects a concurrent drill, and removes all faults when killed with SIGKILL', async () => {
    const drill = folder.start(['drill', 'pause'], {}, { detached: true });
    await drill.sees(/hangs: echo-a-1/);
    await expect.poll(states).toContain('paused');
    expect(await folder.run('drill', 'kill')).toEqual({
      code: 1,
      out: '',
      err: 'One drill at a time: pause of pair runs. Stop it with: npx holdfast drill stop\n',
    });
    process.kill(-drill.pid, 'SIGKILL');
    await expect.poll(states).toEqual(['ready']);
    expect((await folder.run('logs', 'holdfast')).out).toMatch(
      /pause of pair was stopped before there was/,
    );
  });

  it('removes all faults when stopped by Ctrl-C or drill stop', async () => {
    const interrupted = folder.start(['drill', 'pause'], { LEFT_BEHIND: 'The client stays.' });
    await interrupted.sees(/hangs: echo-a-1/);
    interrupted.child.kill('SIGINT');
    expect(await interrupted.exit).toEqual({ code: 1, signal: null });
    expect(interrupted.err).toBe(
      'All faults are removed. There is no verdict.\n' +
        'The test data of the drill may not have been removed: The client stays.\n',
    );
    expect(await states()).toEqual(['ready']);

    const stopped = folder.start(['drill', 'registry-down']);
    await stopped.sees(/stopped: the registry/);
    expect((await folder.run('drill', 'stop')).out).toBe(
      'The drill registry-down of pair is stopped, and all faults are removed.\n',
    );
    expect(await states()).toEqual(['ready']);
    expect((await stopped.exit).code).toBe(1);
    expect((await folder.run('drill', 'stop')).out).toBe('No drill is running.\n');
  });

  it('reports manual actions during a drill, and the drills skipped because of them', async () => {
    const file = folder.write('ejected', '');
    rmSync(file);
    const drill = folder.start(['drill', 'all'], { CHECKS_AFTER: file });
    await drill.sees(/healed: all are ready/);
    await folder.run('eject', 'echo-a-1');
    writeFileSync(file, '');
    expect((await drill.exit).code).toBe(1);
    await folder.run('restore', 'echo-a-1');
    expect(drill.out).toMatch(/\n {2}passed .*\n {4}by hand: eject echo-a-1\n {4}no-errors/);
    expect(drill.out).toMatch(/\n1 of 8 drills passed\.\n {2}no verdict: kill-all of pair\n/);
    expect(drill.err).toMatch(/^A drill begins when all are ready, and echo-a-1 is ejected\. /);
    const page = readFileSync(`${folder.data}/drills/pair-kill.html`, 'utf8');
    expect(page).toContain('<td>by hand: eject echo-a-1</td>');
  });

  it.each([
    [['kill', '--cut', 'echo-a-1'], '--cut is for the partition of one system: '],
    [['partition', '--cut', 'echo-a-1,echo-c'], 'pair has no echo-c. '],
    [['partition', '--cut', 'echo-a,echo-b-1'], 'That is all of pair: '],
  ])('exits with code 2 for the invalid arguments %j', async (args, expected) => {
    const { code, err } = await folder.run('drill', ...args);
    expect([code, err.slice(0, expected.length)]).toEqual([2, expected]);
  });

  it('refuses to start unless all instances are ready', async () => {
    await folder.run('stop', 'echo-b');
    expect((await folder.run('drill', 'kill')).err).toBe(
      'A drill begins when all are ready, and echo-b-1 is stopped. See: npx holdfast ps\n',
    );
    await folder.run('start', 'echo-b');
  });
});

describe('holdfast drill', () => {
  beforeAll(() => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
  });
  afterAll(() => folder.close());

  it('lists the available drills and the systems they apply to', async () => {
    const { code, out } = await folder.run('drill');
    expect(code).toBe(0);
    expect(out).toMatch(/^kill +pair +kill -9 of one instance after the other/m);
    // The system has no persistent data and no leader.
    expect(out).not.toMatch(/disk-full|clock-jump|leader-storm/);
  });

  it.each([
    [['kil'], 'There is no drill kil. Did you mean kill? See: npx holdfast drill\n'],
    [['kill', 'pari'], 'There is no system pari. Did you mean pair?\n'],
  ])('exits with code 2 for the invalid arguments %j', async (args, expected) => {
    expect(await folder.run('drill', ...args)).toEqual({ code: 2, out: '', err: expected });
  });

  it('reports that no topology is running', async () => {
    const expected = { code: 1, err: 'Nothing runs here. Start it with: npx holdfast up\n' };
    expect(await folder.run('drill', 'kill')).toMatchObject(expected);
    expect(await folder.run('drill', 'stop')).toMatchObject(expected);
  });

  it.each([
    ['production: true', /^This is a production topology: nothing is broken here on purpose\.\n$/],
    ['faults: false', /^Faults are off here: /],
  ])('refuses to inject faults with %s', async (setting, expected) => {
    const other = new TestFolder(fixtureConfigText(twoServicesConfig, setting));
    try {
      await other.up();
      expect(await other.run('drill', 'kill')).toMatchObject({
        code: 1,
        err: expect.stringMatching(expected),
      });
      expect(existsSync(`${other.data}/drills`)).toBe(false);
      expect(await other.run('up', '--break', 'lost-write')).toMatchObject({
        code: 1,
        err: expect.stringMatching(expected),
      });
    } finally {
      await other.close();
    }
  });

  it('up rejects --break when HOLDFAST_FAULTS is off', async () => {
    const up = folder.start(['up', '--break', 'lost-write'], { HOLDFAST_FAULTS: 'off' });
    expect((await up.exit).code).toBe(1);
    expect(up.err).toMatch(/^Faults are off here: .* or unset HOLDFAST_FAULTS\.\n$/);
  });

  it('up rejects an unknown --break value', async () => {
    expect(await folder.run('up', '--break', 'leg')).toMatchObject({
      code: 2,
      err: '--break must be one of lost-write, stale-read, double-write, not "leg".\n',
    });
  });
});
