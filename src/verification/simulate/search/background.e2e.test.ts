import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';
import {
  batchesFixture,
  exportsFixture,
  issuesFixture,
  remindersFixture,
  talliesFixture,
} from '../testing/fixtures/background.ts';

const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
afterAll(() => rmSync(reportFolder, { recursive: true }));

const externals = {
  'https://mail.example.com': () => new Response(),
  'https://forge.example.com': () => Response.json({ id: crypto.randomUUID() }),
};

/** Resolves to the simulation's summary or to its failure. Both have the `exploration` property. */
const explore = (service, options) =>
  simulate({ services: [service], seeds: 0, reportFolder, externals, faults: ['pause'], ...options }).catch(
    (error) => (error.exploration ? error : Promise.reject(error)),
  );

it.each([
  ['a job that overwrites a cancellation', exportsFixture('job'), 'race:the-job-work-of-exports-exports'],
  ['a cancellation that overwrites a job', exportsFixture('call'), 'race:exports.cancel-exports'],
  ['the same with a transactional job', exportsFixture('call', 'handle'), 'race:exports.cancel-exports'],
  ['two jobs of one call that race', batchesFixture(false), 'race:the-job-work-of-batches-batches'],
  ['two consumers that race', talliesFixture(false), 'race:the-consumer-second-of-tallies-tallies'],
  ['timers of two instances that race', remindersFixture('late'), 'race:the-timer-of-loans-loans'],
  ['a mail that each instance sends', remindersFixture('never'), 'duplicate-effect:the-timer-of-loans'],
])('finds %s', async (_, service, replay) => {
  const { exploration } = await explore(service, { replay });
  expect(exploration.findings.map(({ id }) => id)).toEqual([replay]);
});

it.each([
  ['jobs of one call', batchesFixture(true)],
  ['timers of two instances', remindersFixture()],
])('passes %s that exclude each other', async (_, service) => {
  expect((await explore(service, {})).exploration.findings).toEqual([]);
});

it('reaches a call that only a pending job allows, and names the unused stand-ins', async () => {
  const { exploration, warnings } = await explore(exportsFixture(), {});
  expect(exploration).toMatchObject({ findings: [], unreached: [] });
  expect(warnings).toEqual([
    expect.stringContaining('never used the stand-in for https://mail.example.com'),
    expect.stringContaining('never used the stand-in for https://forge.example.com'),
  ]);
});

it('passes consumers that exclude each other, and names a job that no call enqueues', async () => {
  const { exploration, warnings } = await explore(talliesFixture(true), { externals: {} });
  expect(exploration.findings).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('never used the job work of tallies')]);
});

it('fails a retry that leaves a duplicate at a provider, and names its job', async () => {
  const replay = 'duplicate-effect:issues.report';
  const { message } = await explore(issuesFixture(), { replay, faults: ['external'] });
  expect(message).toMatch(
    /1\. Wrong data: forge.example.com carried out `POST \/issues` twice .* in the job work of issues/,
  );
  expect(message).toContain('stopped early, because it had a finding to report');
});

it('explores generated calls to their end after a failure', async () => {
  const { exploration } = await explore(exportsFixture('call'), { faults: [] });
  expect(exploration.findings).toMatchObject([{ check: 'race', severity: 'failure' }]);
  expect(exploration.isComplete).toBe(true);
});
