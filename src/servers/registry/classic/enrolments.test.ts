import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { Prng } from '../../../foundation/std/index.ts';
import { calm, createSimulation, type Simulation } from '../../../verification/simulator/index.ts';
import { LocalRegistrationStore, registrationsFileName } from './local-enrolments.ts';
import {
  checkRegistrationLimit,
  listStoredRegistrations,
  registrationStoreAcceptance,
  testInstanceRegistration,
} from './testing/enrolments-acceptance.ts';

const host = nodeHost({ faultsAllowed: true });
const settle = <T>(result: Promise<T>): Promise<T> => result;
const noDamage = () => expect.unreachable('no file is damaged here');

registrationStoreAcceptance('in memory', async () => ({
  enrolments: new LocalRegistrationStore(),
  settle,
}));

registrationStoreAcceptance('in a file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-enrolments-'));
  const data = join(folder, 'made', 'when', 'needed');
  const reopen = () => LocalRegistrationStore.open(host, data, noDamage);
  const close = () => rmSync(folder, { recursive: true, force: true });
  return { enrolments: await reopen(), reopen, settle, close };
});

/** Advances virtual time until the promise settles. */
function settleIn(simulation: Simulation): <T>(result: Promise<T>) => Promise<T> {
  return async (result) => {
    let ended = false;
    const end = (): void => {
      ended = true;
    };
    result.then(end, end);
    for (let round = 0; round < 100_000; round++) {
      // Promise continuations run between two virtual milliseconds.
      await new Promise(setImmediate);
      if (ended) return result;
      simulation.runFor(1);
    }
    throw new Error('Ran 100 s of virtual time in vain.');
  };
}

registrationStoreAcceptance('in a file of a simulated disk', async () => {
  const simulation = createSimulation({ seed: 7 });
  const simulated = simulation.host('registry');
  const run = settleIn(simulation);
  const open = () => LocalRegistrationStore.open(simulated, '/var/data/registry', noDamage);
  const reopen = () => {
    simulated.crash('power');
    simulated.restart();
    return open();
  };
  return { enrolments: await run(open()), reopen, settle: run };
});

describe('enrolments in memory', () => {
  it('refuses enrolments beyond enrolmentsMax', async () => {
    await checkRegistrationLimit({ enrolments: new LocalRegistrationStore(), settle });
  });
});

describe('file enrolments under disk failures and power cuts', () => {
  const seeds = Array.from({ length: 25 }, (_, index) => index + 1);

  it.each(seeds)('keeps exactly the acknowledged changes (seed %i)', async (seed) => {
    const prng = new Prng(seed);
    const disk = { ...calm.disk, writeFailureChance: 0.05, syncFailureChance: 0.05 };
    const simulation = createSimulation({ seed, profile: { ...calm, disk } });
    const run = settleIn(simulation);
    const simulated = simulation.host('registry');
    const open = () => run(LocalRegistrationStore.open(simulated, '/data', noDamage));
    let enrolments = await open();
    /**
     * The allowed states: one after an acknowledgement, and several after a failure with an unknown outcome.
     */
    let possible = [new Map<string, string>()];
    let failed = 0;
    for (let step = 0; step < 40; step++) {
      const one = testInstanceRegistration(1 + prng.below(4), `i${step}`);
      const isPower = prng.chance(0.15);
      if (isPower) {
        simulated.crash('power');
        simulated.restart();
        enrolments = await open();
      }
      simulated.setDiskFull(prng.chance(0.2));
      const before = new Map(
        (await listStoredRegistrations({ enrolments, settle: run })).map((each) => [
          each.id,
          each.incarnation,
        ]),
      );
      expect(possible).toContainEqual(before);
      const after = new Map(before).set(one.id, one.incarnation);
      const outcome = await run(enrolments.add(one));
      if (outcome.result === 'added') possible = [after];
      else if (outcome.result === 'failed') {
        failed += 1;
        const mayTurnUp = outcome.why.includes('turn up again');
        possible = mayTurnUp ? [...possible, before, after] : [before];
        const now = await listStoredRegistrations({ enrolments, settle: run });
        expect(new Map(now.map((each) => [each.id, each.incarnation]))).toEqual(before);
      }
      simulated.setDiskFull(false);
    }
    expect(failed).toBeGreaterThan(0);
  });

  it('reports a full disk, and leaves no temporary file behind', async () => {
    const simulation = createSimulation({ seed: 1 });
    const run = settleIn(simulation);
    const simulated = simulation.host('registry');
    const enrolments = await run(LocalRegistrationStore.open(simulated, '/data', noDamage));
    await run(enrolments.add(testInstanceRegistration(1)));
    simulated.setDiskFull(true);
    expect(await run(enrolments.add(testInstanceRegistration(2)))).toEqual({
      result: 'failed',
      noRoom: true,
      why: `/data/${registrationsFileName} cannot be written: there is no disk space`,
    });
    expect(await run(enrolments.remove(testInstanceRegistration(1)))).toMatchObject({
      result: 'failed',
      noRoom: true,
    });
    expect(await listStoredRegistrations({ enrolments, settle: run })).toEqual([
      testInstanceRegistration(1),
    ]);
    const names = await run(
      new Promise((resolve) => simulated.disk.list('/data', (outcome) => resolve(outcome))),
    );
    expect(names).toEqual({ ok: true, value: [registrationsFileName] });
    simulated.setDiskFull(false);
    expect(await run(enrolments.add(testInstanceRegistration(2)))).toEqual({ result: 'added' });
  });
});

describe('a corrupt enrolments file', () => {
  const withFolder = async (play: (folder: string, file: string) => Promise<void>): Promise<void> => {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-enrolments-'));
    try {
      await play(folder, join(folder, registrationsFileName));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  };

  it('detects any bit flip, quarantines the file, and reports its name', async () => {
    await withFolder(async (folder, file) => {
      const first = await LocalRegistrationStore.open(host, folder, noDamage);
      await first.add(testInstanceRegistration(1));
      const whole = readFileSync(file);
      const prng = new Prng(3);
      for (let round = 0; round < 60; round++) {
        const damaged = Buffer.from(whole);
        const at = prng.below(whole.length);
        damaged[at] = (damaged[at] ?? 0) ^ (1 << prng.below(8));
        writeFileSync(file, damaged);
        const reports: { file: string; keptAs: string }[] = [];
        const enrolments = await LocalRegistrationStore.open(host, folder, (report) =>
          reports.push(report),
        );
        expect(await listStoredRegistrations({ enrolments, settle }), `byte ${at}`).toEqual([]);
        expect(reports).toEqual([{ file, keptAs: expect.stringContaining(`${file}.damaged-`) }]);
        expect(readFileSync(reports[0]?.keptAs ?? '')).toEqual(damaged);
        expect(readdirSync(folder)).not.toContain(registrationsFileName);
      }
    });
  });

  it.each([
    ['truncated', (whole: Buffer) => whole.subarray(0, whole.length / 2)],
    ['empty', () => Buffer.alloc(0)],
    ['zeros', (whole: Buffer) => Buffer.alloc(whole.length)],
    [
      'of a later version',
      (whole: Buffer) => Buffer.from(whole.toString().replace('"version": 1', '"version": 2')),
    ],
    ['too long', (whole: Buffer) => Buffer.concat([whole, Buffer.alloc(2 * 1024 * 1024, ' ')])],
    ['other JSON', () => Buffer.from('{"version":1}')],
  ])('detects a file that is %s, and keeps accepting registrations', async (_, damage) => {
    await withFolder(async (folder, file) => {
      const first = await LocalRegistrationStore.open(host, folder, noDamage);
      await first.add(testInstanceRegistration(1));
      writeFileSync(file, damage(readFileSync(file)));
      const reports: unknown[] = [];
      const enrolments = await LocalRegistrationStore.open(host, folder, (report) => reports.push(report));
      expect(reports).toHaveLength(1);
      expect(await enrolments.add(testInstanceRegistration(2))).toEqual({ result: 'added' });
      const again = await LocalRegistrationStore.open(host, folder, noDamage);
      expect(await listStoredRegistrations({ enrolments: again, settle })).toEqual([
        testInstanceRegistration(2),
      ]);
    });
  });

  it('prevents the registry from starting when it cannot be read', async () => {
    await withFolder(async (folder) => {
      const notFolder = join(folder, 'file');
      writeFileSync(notFolder, '');
      await expect(LocalRegistrationStore.open(host, notFolder, noDamage)).rejects.toThrow(
        /^The registrations in .*classic-enrolments\.json cannot be read: make it readable, or/,
      );
    });
  });
});
