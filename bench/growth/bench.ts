import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { loadCharts } from 'holdfast/telemetry';
import { aggregateStoreScalingRuns, type StoreScalingSummary } from './figures.ts';
import { measureStoreScalingRun, type StoreScalingParameters } from './measurement.ts';
import { causalTokenSizeChart, linkTrafficChart } from './pictures.ts';
import { writeStoreScalingReport } from './results.ts';
import {
  baselineStoreScalingParameters,
  parameterSweeps,
  parametersForSweepValue,
  storeScalingSeeds,
  storeScalingWorkloadFor,
} from './settings.ts';

const folder = path.resolve(import.meta.dirname, '../results');

/**
 * Measures on the simulator how the causal store's token size and replication traffic grow with replicas,
 * clients and restarts.
 */
export async function benchCausalStoreScaling(): Promise<void> {
  const startMs = performance.now();
  const done = new Map<string, StoreScalingSummary>();
  const figures = (setting: StoreScalingParameters): StoreScalingSummary => {
    // The default setting occurs on every axis, so results are cached and it is measured only once.
    const name = JSON.stringify(setting);
    const known = done.get(name);
    if (known !== undefined) return known;
    const load = storeScalingWorkloadFor(setting);
    const runs = storeScalingSeeds.map((seed) => measureStoreScalingRun(setting, load, seed));
    const result = aggregateStoreScalingRuns(setting, runs, load);
    done.set(name, result);
    const tookS = ((performance.now() - startMs) / 1_000).toFixed(0);
    console.log(`${tookS.padStart(4)} s  ${name}: ${result.perWriteTotal.toFixed(0)} bytes per write`);
    return result;
  };
  const measured = parameterSweeps.map((axis) => ({
    axis,
    figures: axis.values.map((value) => figures(parametersForSweepValue(axis, value))),
  }));
  const twoCopies = figures({ ...baselineStoreScalingParameters, copies: 2 });
  const { drawLineChart } = await loadCharts();
  writeFileSync(path.join(folder, 'growth-token.svg'), drawLineChart(causalTokenSizeChart(measured)));
  writeFileSync(path.join(folder, 'growth-bytes.svg'), drawLineChart(linkTrafficChart(measured)));
  writeStoreScalingReport(measured, twoCopies);
}
