import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { loadCharts } from 'holdfast/telemetry';
import type { LoadContext } from 'holdfast/topology';
import { runToystoreLoadTest } from './load.ts';
import { plotAverageLatency, plotLatencyByOrderProbability, plotLatencyOverTime } from './plots.ts';
import { exportableMetricsOf, hasLoadTestPassed, type ToystoreLoadTestResults } from './results.ts';
import { parseLoadTestSettings } from './settings.ts';
import { formatLoadTestResultsTable, loadTestSummaryLines } from './summary.ts';

/** `holdfast load toystore`: resolves to 0 if all guarantees held, and otherwise to 1. */
export async function runToystoreLoadTestCommand(context: LoadContext): Promise<number> {
  const settings = parseLoadTestSettings(context.options);
  const folder = path.resolve(settings.folder ?? path.join(context.dataFolder, 'load/toystore'));
  // Fails early, before a run whose results could not be saved.
  mkdirSync(folder, { recursive: true });
  const results = await runToystoreLoadTest(context, settings);
  for (const line of formatLoadTestResultsTable(results)) context.print(line);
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

async function writeFiles(folder: string, results: ToystoreLoadTestResults): Promise<void> {
  const { drawLineChart, drawTimeline } = await loadCharts();
  const files = {
    'latency-by-p.svg': drawLineChart(plotLatencyByOrderProbability(results)),
    'average-latency-by-p.svg': drawLineChart(plotAverageLatency(results)),
    'latency-over-time.svg': drawTimeline(plotLatencyOverTime(results)),
    'results.json': `${JSON.stringify(exportableMetricsOf(results, new Date()), undefined, 2)}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
}
