import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../service/testing/browser/index.ts';
import { startMs } from './testing/harness.ts';
import { startExample } from './testing/transactions-example.ts';

it(
  'the console shows transactions with their steps and errors, and cancels and retries them',
  async () => {
    const { folder, gateway } = await startExample({ hasConsole: true });
    const remove = (path) => fetch(`${gateway}/accounts/${path}`, { method: 'DELETE' });
    await remove('ada');
    const waiting = (await (await remove('bob?grace_s=600')).json()).transaction_id;
    const { pid } = await folder.row('notes-1');
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.goto((await folder.run('console')).out.trim());
    await page.getByRole('link', { name: 'Transactions' }).click();
    const chosen = page.getByRole('region', { name: 'Chosen transaction' });

    await page.getByRole('link', { name: waiting.slice(0, 8) }).click();
    await chosen.getByRole('button', { name: 'Cancel and compensate' }).click();
    await chosen.getByText('It is aborted. The transaction was cancelled.').waitFor();

    process.kill(pid, 'SIGSTOP');
    try {
      const failing = (await (await remove('eve?grace_s=0')).json()).transaction_id;
      await page.getByRole('link', { name: failing.slice(0, 8) }).click();
      await chosen.getByRole('button', { name: 'Retry now' }).click();
      await page.getByText('Retrying delete-user-later.').waitFor();
      expect(await chosen.getByRole('row', { name: /erase-notes/ }).innerText()).toMatch(/running.*notes/s);
      expect(await chosen.getByRole('button', { name: 'Cancel and compensate' }).isDisabled()).toBe(true);
      expect(await barriersOf(page, 'light')).toEqual([]);
      if (process.env.SCREENSHOT) await page.screenshot({ path: process.env.SCREENSHOT });
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await chosen.getByText('It is committed.').waitFor();
  },
  3 * startMs,
);
