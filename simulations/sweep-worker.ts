// A thread of `sweep`. It runs batches of seeds of the scenario that `workerData` names.

import { parentPort, workerData } from 'node:worker_threads';
import { must } from 'holdfast/std';
import { scenarioNamed } from './catalog.ts';
import { type BatchResponse, runBatch, type SeedRange } from './sweep.ts';

const scenario = must(scenarioNamed(workerData), 'the scenario of a sweep');

parentPort?.on('message', (range: SeedRange) => {
  const lines: string[] = [];
  const totals = runBatch(scenario, range, (line) => lines.push(line));
  parentPort?.postMessage({ totals, lines } satisfies BatchResponse);
});
