import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { simulate } from '../../../../operations/scenario/index.ts';

const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
afterAll(() => rmSync(reportFolder, { recursive: true }));
const config = new URL('../../testing/fixtures/blog.config.ts', import.meta.url);
const run = (BUG, seeds, replay) =>
  simulate({
    config,
    env: { BUG },
    instances: 1,
    faults: [],
    seeds,
    replay,
    settleMs: 10_000,
    reportFolder,
  });

it('accepts salts, timestamps and replaced rows, and generates text for a pattern', async () => {
  const { exploration, warnings } = await run('', 3);
  expect(exploration.reached).toEqual([
    'blog.create',
    'blog.read',
    'blog.tag',
    'blog.review',
    'blog.redeem',
  ]);
  expect(warnings).toEqual([]);
});

it.each([
  ['500', 'error:blog.read', /blog\.read\(.*\) responded with 500/],
  [
    'repeat',
    'repeat:blog.tag',
    /blog\.tag\(.*\) may be delivered twice, but each delivery changes the table tags of blog/,
  ],
  [
    'saga',
    'background:transaction-review-of-blog',
    /The transaction review of blog is still \w+ \(notify: The mailer is broken/,
  ],
  ['lock', 'background:transaction-has-left-a-lock-at-blog', /A transaction has left a lock at blog/],
  ['event', 'background:consumer-index-of-blog', /The consumer index of blog keeps failing/],
])('finds the bug "%s" without a scenario', (bug, id, message) =>
  expect(run(bug, 0, id)).rejects.toThrow(message),
);

it('calls a service that has its own authenticate anonymously, or as the given users', async () => {
  const team = {
    config: new URL('../../testing/fixtures/team.config.ts', import.meta.url),
    seeds: 1,
    faults: [],
  };
  expect((await simulate(team)).warnings).toEqual([expect.stringMatching(/^team\.me never succeeded/)]);
  expect((await simulate({ ...team, users: [{ id: '1', profile: {} }] })).warnings).toEqual([]);
});
