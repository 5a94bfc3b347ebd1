import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../application/service/testing/browser/index.ts';
import { startTimeoutMs, TestFolder, testWaitTimeoutMs } from './testing/harness.ts';

const mail = `
  import { defineJob, withJobs } from '${import.meta.resolve('holdfast/jobs')}';
  import { z } from '${import.meta.resolve('zod')}';
  const Send = defineJob('send', z.string());
  const effect = (job) => Promise.reject(new Error('no ' + job.payload));
  export default withJobs({ name: 'mail' }, {
    jobs: { send: { on: Send, attemptsMax: 1, effect } },
    schedules: { yearly: { cron: '0 0 1 1 *', handle: (_, { tx }) => tx.enqueue(Send, 'news') } },
  });`;

const config = `export default {
  services: { mail: { module: './mail.ts' }, plain: { module: './plain.ts' } },
  registry: { port: 0 }, gateway: false, console: { port: 0 }, collector: false,
};`;

it(
  'the console and the command line show queues and dead letters, and act on them',
  async () => {
    const folder = new TestFolder(config);
    onTestFinished(() => folder.close());
    folder.write('mail.ts', mail);
    folder.write('plain.ts', "export default { name: 'plain' };");
    const [up, browser] = await Promise.all([folder.up(), openBrowser()]);
    onTestFinished(() => browser.close());
    const jobs = (...args: string[]) => folder.run('jobs', ...args);
    const shown = (...args: string[]) =>
      expect.poll(async () => (await jobs(...args)).out, { timeout: testWaitTimeoutMs });

    const { id } = JSON.parse((await jobs('run', 'mail', 'send', '"tea"', '--json')).out);
    await shown('ls').toMatch(
      /send( +0){4} +1 .*yearly +0 0 1 1 \* \(UTC\) +\d+-01-01T00.* send +1 +no tea/s,
    );
    await shown('show', 'mail', id).toMatch(/state +dead.*payload +"tea"/s);
    expect((await jobs('retry', 'mail', 'all')).out).toBe('Retrying 1 job.\n');
    await shown('ls', 'mail', 'send').toMatch(new RegExp(`${id} +dead`));
    expect((await jobs('cancel', 'mail', id)).out).toBe('Cancelled 1 job.\n');
    expect(await jobs('run', 'mail', 'send', '7')).toMatchObject({
      code: 1,
      err: expect.stringContaining('schema'),
    });

    const page = await browser.newPage();
    page.setDefaultTimeout(testWaitTimeoutMs);
    await page.goto(/See it all: (\S+)/.exec(up.out)?.[1] ?? '');
    await page.getByRole('link', { name: 'Jobs' }).click();
    await page.getByRole('button', { name: 'Run now' }).click();
    const dead = page.getByRole('row', { name: /no news/ });
    await dead.waitFor();
    expect(await barriersOf(page, 'light')).toEqual([]);
    await dead.getByRole('button', { name: 'Discard' }).click();
    await dead.waitFor({ state: 'detached' });
  },
  startTimeoutMs,
);
