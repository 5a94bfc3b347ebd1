import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { openSyntheticConsole } from './testing/watched.ts';

const watchedS = 20;

it.each([
  [20, 10],
  [200, 1],
])('watching %i services of %i instances costs less than a quarter of a core', async (services, each) => {
  const { browser, go, close } = await openSyntheticConsole(services, each);
  onTestFinished(close);
  const devtools = await browser.newBrowserCDPSession();
  /** Returns the total CPU time of all browser processes. */
  const busyS = async (): Promise<number> => {
    const { processInfo } = await devtools.send('SystemInfo.getProcessInfo');
    return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  for (const path of ['/', '/topology', '/instances']) {
    await go(path);
    await setTimeout(3_000);
    const [pageS, consoleS] = [await busyS(), process.cpuUsage()];
    await setTimeout(watchedS * 1_000);
    const ofPage = (await busyS()) - pageS;
    const { user, system } = process.cpuUsage(consoleS);
    console.log(
      `${path}: the browser takes ${percent(ofPage)} of a core, the console with its synthetic ` +
        `instances ${percent((user + system) / 1e6)}`,
    );
    expect(ofPage / watchedS).toBeLessThan(0.25);
  }
});

const percent = (seconds: number): string => `${((seconds / watchedS) * 100).toFixed(1)} %`;
