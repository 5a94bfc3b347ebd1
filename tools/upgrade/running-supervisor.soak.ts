// Installs this release beneath the running supervisor of an earlier one, and rolls it out as the upgrade
// page says. Needs the releases' commits in git.

import { execFileSync } from 'node:child_process';
import { describe, expect, it, onTestFinished } from 'vitest';
import { currentCheckoutPath, rollableReleases } from '../../systems/barbershop/testing/release.ts';
import { CheckoutCopy } from '../start/testing/checkout-copy.ts';

const config = `import echo from './systems/echo/system.ts';
import { Notes } from './contracts.ts';
export default {
  systems: [echo],
  services: {
    'echo-a': { port: 0, instances: 1 },
    'echo-b': { port: 0 },
    notes: { module: './notes.ts', api: Notes },
  },
  registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: { port: 0 },
};`;

const contracts = (path) => `import { defineApi } from 'holdfast';
export const Notes = defineApi('notes', { list: { http: 'GET ${path}' } });`;

const notes = `import { implement } from 'holdfast';
import { Notes } from './contracts.ts';
export default implement(Notes, { handlers: { list() {} } });`;

async function upgradeBeneath(commit, flags) {
  const checkout = new CheckoutCopy();
  onTestFinished(() => checkout.close());
  checkout.removeSources();
  const archive = [
    'archive',
    '--output',
    checkout.path('release.tar'),
    commit,
    'src',
    'systems/echo',
    'package.json',
  ];
  execFileSync('git', archive, { cwd: currentCheckoutPath });
  execFileSync('tar', ['-xf', 'release.tar'], { cwd: checkout.folder });
  checkout.write('holdfast.config.ts', config);
  checkout.write('contracts.ts', contracts('/notes'));
  checkout.write('notes.ts', notes);

  const up = checkout.node(['src/cli/bin.mjs', 'up', ...flags]);
  await up.line(flags.includes('--watch') ? /Watching for changes/ : /All 7 are ready/, 0, 120_000);
  const rows = async () => JSON.parse(await checkout.holdfast('ps', '--json'));
  const { port } = (await rows()).find(({ role, service }) => (role ?? service) === 'gateway');
  const isServed = async (path) => (await fetch(`http://127.0.0.1:${port}${path}`)).ok;

  checkout.removeSources();
  checkout.copySources();
  return { checkout, rows, isServed };
}

describe.each(Object.entries(rollableReleases))('the supervisor of %s', (_, commit) => {
  it('restarts every process on this release', async () => {
    const { checkout, rows, isServed } = await upgradeBeneath(commit, []);
    const before = await rows();

    await checkout.holdfast('restart', ...before.map(({ instance }) => instance));

    const after = await rows();
    expect(after.map(({ state }) => state)).toEqual(before.map(() => 'ready'));
    expect(after.filter(({ pid }) => before.some((row) => row.pid === pid))).toEqual([]);
    await expect.poll(() => isServed('/notes')).toBe(true);
  });

  it('applies an edit under --watch', async () => {
    const { checkout, isServed } = await upgradeBeneath(commit, ['--watch']);

    checkout.write('contracts.ts', contracts('/memos'));

    await expect.poll(() => isServed('/memos')).toBe(true);
  });
});
