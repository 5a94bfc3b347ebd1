import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { loadCharts } from 'holdfast/telemetry';
import type { LoadContext } from 'holdfast/topology';
import { runLoad } from './load.ts';
import { latencyByOrderProbability, latencyOverTime } from './plots.ts';
import { exportableMetricsOf, hasLoadTestPassed, type LoadResults } from './results.ts';
import { readLoadSettings } from './settings.ts';
import { loadTestSummaryLines, resultsTable } from './summary.ts';

/** `holdfast load toystore`: resolves to 0 if all guarantees held, and otherwise to 1. */
export async function loadToystore(context: LoadContext): Promise<number> {
  const settings = readLoadSettings(context.options);
  const folder = path.resolve(settings.folder ?? path.join(context.dataFolder, 'load/toystore'));
  // Fails early, before a run whose results could not be saved.
  mkdirSync(folder, { recursive: true });
  const results = await runLoad(context, settings);
  for (const line of resultsTable(results.parts)) context.print(line);
  context.print('');
  const say = hasLoadTestPassed(results) ? context.print : context.complain;
  for (const line of loadTestSummaryLines(results)) say(line);
  if (settings.killEveryS !== undefined && results.kills.length === 0) {
    context.complain('It ended before a replica was killed: let it run longer, with --seconds.');
  }
  await writeFiles(folder, results);
  context.print(`Plots and metrics: ${folder}`);
  say(
    hasLoadTestPassed(results)
      ? 'Passed: all guarantees held.'
      : 'FAILED: a guarantee was violated, see above.',
  );
  return hasLoadTestPassed(results) ? 0 : 1;
}

async function writeFiles(folder: string, results: LoadResults): Promise<void> {
  const { drawLineChart, drawTimeline } = await loadCharts();
  const files = {
    'latency-by-p.svg': drawLineChart(latencyByOrderProbability(results)),
    'latency-over-time.svg': drawTimeline(latencyOverTime(results)),
    'results.json': `${JSON.stringify(exportableMetricsOf(results, new Date()), undefined, 2)}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
}
