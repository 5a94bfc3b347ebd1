import type { Browser, Page } from 'playwright-core';
import { startService } from '../../../application/service/index.ts';
import { openBrowser } from '../../../application/service/testing/browser/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { consoleService } from '../service.ts';
import { SyntheticTopology } from './synthetic.ts';

const token = 'a-token-for-this-test';

/** The console of a synthetic topology, open in a browser. */
export interface ConsoleUnderTest {
  readonly browser: Browser;
  readonly page: Page;
  /** Navigates to the path, and resolves when the screen has loaded all instances. */
  go(path: string): Promise<void>;
  close(): Promise<void>;
}

export async function openSyntheticConsole(
  services: number,
  instancesEach: number,
): Promise<ConsoleUnderTest> {
  const browser = await openBrowser();
  const topology = await SyntheticTopology.start(services, instancesEach);
  const service = await startService(consoleService(), {
    host: nodeHost({ faultsAllowed: false }),
    env: {
      ...{ HOLDFAST_REGISTRY: 'none', CONSOLE_TOKEN: token, LOG_LEVEL: 'error' },
      CONSOLE_CONTROL: `http://127.0.0.1:${topology.controlPort}`,
    },
  });
  const page = await browser.newPage({ viewport: { width: 1920, height: 1080 } });
  await page.goto(`${service.address}/?token=${token}`);
  return {
    browser,
    page,
    async go(path) {
      await page.goto(`${service.address}${path}`);
      await page.getByText(`All ${services * instancesEach} are ready`).waitFor();
    },
    async close() {
      await browser.close();
      await service.drain();
      topology.stop();
    },
  };
}
