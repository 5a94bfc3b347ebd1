// Tests a new user's shortest installation path. package.soak.ts tests the other package managers, Node
// versions and installation sources.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  giftCardGuideCliArguments,
  giftCardGuideExpectedReport,
  writeGiftCardSampleApp,
} from './testing/gift-cards.ts';
import {
  createTestUserShell,
  expectEntryPointsLoadAndCompile,
  npmPackCheckout,
  smokeTestStarterApp,
} from './testing/user.ts';

const work = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-install-')));
afterAll(() => fs.promises.rm(work, { recursive: true, force: true }));

/** Opens a terminal with this checkout's Node on its PATH, so that no Node is downloaded. */
function terminal(folder) {
  const user = createTestUserShell(work, folder);
  user.env.PATH = path.dirname(process.execPath) + path.delimiter + user.env.PATH;
  return user;
}

it('packs, creates a project from the tarball, installs it and runs it', async () => {
  await npmPackCheckout(terminal('clone'));
  await terminal('.').run('npx --yes --package "$PWD"/holdfast-*.tgz holdfast init shop');
  const user = terminal('shop');
  await user.run('npm install');
  await expectEntryPointsLoadAndCompile(user);
  const app = await smokeTestStarterApp(user);
  expect(await app.holdfast('backup ../shop.tgz')).toContain('Wrote and verified');
  await app.stop();
}, 1_800_000);

it('finds a bug from that tarball, in a project that does not depend on Holdfast', async () => {
  const { cwd, run } = terminal('cards');
  writeGiftCardSampleApp(cwd);
  // A migration command runs code that the package passes to it as text.
  const command = `holdfast ${giftCardGuideCliArguments.join(' ')} --migrate 'node -e 0' --workers 1`;
  const output = await run(`! npx --yes --package "${work}"/holdfast-*.tgz ${command} 2>&1`);
  expect(output).toContain(giftCardGuideExpectedReport.split('\n')[0]);
}, 600_000);
