import { accessSync, constants } from 'node:fs';
import path from 'node:path';
import axe from 'axe-core';
import { type Browser, chromium, type Page } from 'playwright-core';

/** Launches the machine's Chromium in headless mode. */
export function openBrowser(): Promise<Browser> {
  // Chromium's sandbox does not work as root.
  return chromium.launch({
    executablePath: chromiumPath(),
    chromiumSandbox: process.getuid?.() !== 0,
  });
}

const axeOptions: axe.RunOptions = {
  runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
  // Otherwise axe also computes a selector for each element that passes.
  resultTypes: ['violations'],
};

/** Returns the web page's accessibility violations (WCAG 2.2, AA) and the elements where they occur. */
export async function barriersOf(page: Page, colorScheme: 'light' | 'dark'): Promise<string[]> {
  await page.emulateMedia({ colorScheme });
  if ((await page.evaluate('globalThis.axe?.version')) !== axe.version) await page.evaluate(axe.source);

  return page.evaluate<string[]>(`
    axe.run(${JSON.stringify(axeOptions)}).then(({ violations }) =>
      violations.flatMap(({ id, nodes }) => nodes.map(({ target }) => id + ': ' + target)))`);
}

/** The headless shell has no user interface to start, so it needs a fraction of the CPU time. */
const programNames = ['chromium-headless-shell', 'chromium'];

function chromiumPath(): string {
  const folders = (process.env.PATH ?? '').split(path.delimiter);
  const candidates = programNames.flatMap((name) => folders.map((folder) => path.join(folder, name)));
  const found = candidates.find(isExecutable);
  if (found === undefined) throw new Error('There is no chromium in PATH.');
  return found;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
