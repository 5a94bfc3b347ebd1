import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';

const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
afterAll(() => rmSync(reportFolder, { recursive: true }));
const config = new URL('../testing/fixtures/blog.config.ts', import.meta.url);
const run = (BUG, seeds) =>
  simulate({ config, env: { BUG }, instances: 1, seeds, settleMs: 10_000, reportFolder });

it('accepts salts, timestamps and replaced rows, and warns when it cannot generate an input', async () => {
  const { outcomes, warnings } = await run('', 10);
  expect(
    Object.keys(outcomes)
      .filter((operation) => outcomes[operation].ok > 0)
      .sort(),
  ).toEqual(['blog.create', 'blog.read', 'blog.review', 'blog.tag']);
  expect(warnings).toEqual([expect.stringMatching(/^blog\.redeem never succeeded: no input found/)]);
}, 120_000);

it.each([
  ['500', /blog\.read\(.*\) responded with 500/],
  ['repeat', /blog\.tag\(.*\) may be delivered twice, but each delivery changes the table tags of blog/],
  ['saga', /The transaction review of blog is still \w+ \(notify: The mailer is broken/],
  ['lock', /A transaction has left a lock at blog/],
  ['event', /The consumer index of blog keeps failing/],
])(
  'finds the bug "%s" without a scenario',
  (bug, message) => expect(run(bug, 30)).rejects.toThrow(message),
  120_000,
);

it('calls a service that has its own authenticate anonymously, or as the given users', async () => {
  const team = {
    config: new URL('../testing/fixtures/team.config.ts', import.meta.url),
    seeds: 1,
    faults: [],
  };
  expect((await simulate(team)).warnings).toEqual([expect.stringMatching(/^team\.me never succeeded/)]);
  expect((await simulate({ ...team, users: [{ id: '1', profile: {} }] })).warnings).toEqual([]);
}, 120_000);
