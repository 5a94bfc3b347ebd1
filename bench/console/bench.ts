import { setTimeout } from 'node:timers/promises';
import { openBrowser } from 'holdfast/service/testing/browser';
import { must } from 'holdfast/std';
import type { Browser, Page } from 'playwright-core';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median } from '../measure/rounds.ts';
import { withTopology } from '../measure/topology.ts';

const runs = 9;
const customers = 5;
const restMs = 50;
const shop = 'http://127.0.0.1:8100';
const replica = 'http://127.0.0.1:8111';

interface Run {
  readonly paintMs: number;
  readonly figuresMs: number;
  readonly scriptKb: number;
  readonly deathMs: number;
}

/** Measures how fast the console loads and shows a killed instance, while the toy store is under load. */
export async function benchConsole(): Promise<void> {
  await withTopology(async ({ holdfast }) => {
    const [address] = must(/http\S+/.exec(holdfast('console')), 'the address of the console');
    const browser = await openBrowser();
    const over = new AbortController();
    const load = Promise.allSettled(Array.from({ length: customers }, () => buy(over.signal)));
    try {
      const all: Run[] = [];
      for (let run = 0; run < runs; run++) all.push(await visit(browser, address));
      write(all);
    } finally {
      over.abort();
      await Promise.all([load, browser.close()]);
    }
  });
}

async function buy(over: AbortSignal): Promise<void> {
  const body = JSON.stringify({ name: 'Tux', quantity: 1 });
  while (!over.aborted) {
    await (await fetch(`${shop}/orders`, { method: 'POST', body })).bytes();
    await setTimeout(restMs);
  }
}

async function visit(browser: Browser, address: string): Promise<Run> {
  // The page's content security policy would block the expressions evaluated below.
  const page = await browser.newPage({ bypassCSP: true, viewport: { width: 1280, height: 800 } });
  await page.goto(address, { waitUntil: 'commit' });
  const figuresMs = await shownAtMs(page, '.chart canvas');
  const paint = await page.waitForFunction(
    "performance.getEntriesByName('first-contentful-paint')[0]?.startTime",
  );
  const paintMs = Number(await paint.jsonValue());
  await page.getByRole('link', { name: 'Topology' }).click();
  const deathMs = await killLeader(page);
  const scriptBytes = await page.evaluate<number>(`performance.getEntriesByType('resource')
    .filter(({ name }) => name.endsWith('.js')).reduce((sum, each) => sum + each.encodedBodySize, 0)`);
  await page.close();
  return { paintMs, figuresMs, scriptKb: scriptBytes / 1_000, deathMs };
}

/**
 * Kills the leader. Once it has restarted, resolves to the time that the console's service map took to show
 * the failure.
 */
async function killLeader(page: Page): Promise<number> {
  const box = '[data-id="toystore-order"] .node';
  await page.locator(`${box}[data-state="well"]`).click();
  let leader: number | null = null;
  while (leader === null)
    ({ leader_id: leader } = (await (await fetch(`${replica}/leader`)).json()) as {
      leader_id: number | null;
    });
  const clickedAtMs = await page
    .getByRole('button', { name: `Kill toystore-order-${leader}` })
    .evaluate((button) => {
      button.click();
      return performance.now();
    });
  const deathMs = (await shownAtMs(page, `${box}[data-state="hurt"]`)) - clickedAtMs;
  await shownAtMs(page, `${box}[data-state="well"]`);
  return deathMs;
}

/** Returns the time of the first frame that shows the selector, on the page's clock. */
async function shownAtMs(page: Page, selector: string): Promise<number> {
  const shown = await page.waitForFunction(`document.querySelector('${selector}') && performance.now()`);
  return Number(await shown.jsonValue());
}

function write(all: readonly Run[]): void {
  const most = (name: keyof Run): number => Math.round(Math.max(...all.map((run) => run[name])));
  const row = (text: string, name: keyof Run): string =>
    `| ${text} | ${median(all.map((run) => run[name])).toFixed(0)} | ${most(name)} ` +
    `| ${all[0]?.[name].toFixed(0)} |`;
  const worst = (text: string, name: keyof Run, unit: string): string =>
    formatFigure(text, `${most(name)} ${unit} at most`);
  writeBenchmarkReport('console', [
    {
      title: 'In a browser',
      lines: [
        '| | median, ms | most, ms | first visit, ms |',
        '|---|---:|---:|---:|',
        row('first contentful paint', 'paintMs'),
        row('metrics and charts are shown', 'figuresMs'),
        row('from a click on Kill to the change of the map', 'deathMs'),
      ],
    },
    {
      title: 'Summary',
      lines: [
        worst('first paint', 'paintMs', 'ms'),
        worst('the death of the order leader on the map', 'deathMs', 'ms'),
        worst('script, as it is sent', 'scriptKb', 'kB'),
      ],
    },
    {
      title: 'Method',
      lines: [
        `\`npm run bench -- console\`. The default topology, in which ${customers} customers order with`,
        `rests of ${restMs} ms, and headless Chromium on the same machine. ${runs} visits with an empty`,
        'cache; in each the leader of the order service is killed from the map. Times are by the clock of',
        'the page. The first visit comes as soon as all are ready, in a browser that has just started.',
        '[What it costs to watch 200 instances](../../docs/reference/console.md#what-it-costs).',
      ],
    },
  ]);
}
