import { globSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { startTimeoutMs } from '../testing/harness.ts';
import { startTransactionsGuideExample } from '../testing/transactions-example.ts';

it('the console shows transactions with their steps and errors, and cancels and retries them', async () => {
  const { folder, gateway } = await startTransactionsGuideExample({ hasConsole: true });
  const remove = (path) => fetch(`${gateway}/accounts/${path}`, { method: 'DELETE' });
  await remove('ada');
  const waiting = (await (await remove('bob?grace_s=600')).json()).transaction_id;
  const { pid } = await folder.row('notes-1');
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.goto((await folder.run('console')).out.trim());
  await page.getByRole('link', { name: 'Transactions' }).click();
  const chosen = page.getByRole('region', { name: 'Selected transaction' });

  await page.getByRole('link', { name: waiting.slice(0, 8) }).click();
  await chosen.getByRole('button', { name: 'Cancel and compensate' }).click();
  await chosen.getByText('State: aborted. The transaction was cancelled.').waitFor();

  process.kill(pid, 'SIGSTOP');
  try {
    const failing = (await (await remove('eve?grace_s=0')).json()).transaction_id;
    await page.getByRole('link', { name: failing.slice(0, 8) }).click();
    await chosen.getByRole('button', { name: 'Retry now' }).click();
    await page.getByText('Retrying delete-user-later.').waitFor();
    expect(await chosen.getByRole('row', { name: /erase-notes/ }).innerText()).toMatch(/running.*notes/s);
    expect(await chosen.getByRole('button', { name: 'Cancel and compensate' }).isDisabled()).toBe(true);
    expect(await barriersOf(page, 'light')).toEqual([]);
  } finally {
    process.kill(pid, 'SIGCONT');
  }
  await chosen.getByText('State: committed.').waitFor();

  const notes = new DatabaseSync(globSync(`${folder.data}/**/notes.sqlite`)[0], { timeout: 5_000 });
  onTestFinished(() => notes.close());
  notes.exec('ALTER TABLE notes RENAME TO misplaced');
  const stuck = (await (await remove('bob?grace_s=0')).json()).transaction_id;
  const newer = (await remove('nobody')).headers.get('x-transaction-id');
  await page.getByRole('link', { name: stuck.slice(0, 8) }).click();
  // Each retry skips a backoff delay, which would add up to over a minute.
  const retry = async () => {
    await chosen.getByRole('button', { name: 'Retry now' }).click();
    return chosen.innerText();
  };
  await expect.poll(retry).toMatch(/State: stuck/);
  const rows = page.getByRole('table', { name: 'Transactions' }).getByRole('row');
  await expect.poll(() => rows.nth(1).innerText()).toMatch(new RegExp(`${stuck.slice(0, 8)}\\s+stuck`));
  if (process.env.SCREENSHOT) await page.screenshot({ path: process.env.SCREENSHOT });
  const listed = (await folder.run('transactions', 'ls')).out;
  expect(listed).toMatch(new RegExp(`STEP\\n *${stuck} .* stuck .* erase-notes\\n *${newer} `));
  expect((await folder.run('transactions', 'show', stuck)).out).toMatch(
    /stuck.*erase-notes +running +2\d/s,
  );
  notes.exec('ALTER TABLE misplaced RENAME TO notes');
  expect((await folder.run('transactions', 'retry', stuck)).out).toMatch(/^Retrying/);
  await chosen.getByText('State: committed.').waitFor({ timeout: startTimeoutMs });

  notes.exec('ALTER TABLE notes RENAME TO misplaced');
  const skipped = (await (await remove('anyone?grace_s=0')).json()).transaction_id;
  await page.getByRole('link', { name: skipped.slice(0, 8) }).click();
  await chosen.getByLabel('Reason').fill('Erased by hand.');
  await chosen.getByRole('button', { name: 'Skip erase-notes' }).click();
  await chosen.getByText(/chose skip for erase-notes .*Erased by hand/).waitFor();

  const users = new DatabaseSync(globSync(`${folder.data}/**/users.sqlite`)[0], { timeout: 5_000 });
  onTestFinished(() => users.close());
  users.exec("INSERT INTO users (name) VALUES ('kim')");
  await remove('kim');
  const locks = page.getByRole('region', { name: /Locks of \w+ at notes/ });
  await locks.getByLabel('Reason').fill('The table is gone.');
  await locks.getByLabel('Skip the handler').check();
  expect(await barriersOf(page, 'light')).toEqual([]);
  await locks.getByRole('button', { name: 'Release as commit' }).click();
  await locks.waitFor({ state: 'detached' });

  users.exec("INSERT INTO users (name) VALUES ('lee')");
  const orphaned = (await remove('lee')).headers.get('x-transaction-id');
  await folder.run('stop', 'gateway');
  await page.getByText('gateway did not respond, so its transactions and locks are unknown.').waitFor();
  expect(
    await folder.run('transactions', 'release', orphaned, 'abort', '--reason', 'Hasty.'),
  ).toMatchObject({
    code: 1,
    err: expect.stringMatching(/splits the transaction.*--yes/s),
  });
  await locks.getByLabel('Reason').fill('The gateway is gone.');
  await locks.getByLabel('Skip the handler').check();
  await locks.getByRole('button', { name: 'Release as commit' }).click();
  await locks.getByText('releasing the locks splits the transaction').waitFor();
  expect((await folder.run('transactions', 'locks')).out).toContain(orphaned);
  expect(await barriersOf(page, 'light')).toEqual([]);
  await locks.getByRole('button', { name: 'Release as commit anyway' }).click();
  await locks.waitFor({ state: 'detached' });
});
