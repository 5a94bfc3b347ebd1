// `npm run test:durations` rewrites the committed list of durations from what the tiers last measured in this
// checkout. A file that has not run here keeps its entry.

import fs from 'node:fs';
import path from 'node:path';
import {
  committedDurationsFile,
  measuredDurationsFile,
  readDurations,
  writeDurations,
} from './durations.ts';

/** Shorter files can start in any order. */
const listedSecondsMin = 3;
const root = path.resolve(import.meta.dirname, '../..');

if (!fs.existsSync(measuredDurationsFile)) {
  console.error('No whole tier has run in this checkout. Run `npm test` and `npm run test:e2e` first.');
  process.exit(1);
}

const latest = { ...readDurations(committedDurationsFile), ...readDurations(measuredDurationsFile) };
const listed = Object.entries(latest).filter(
  ([file, seconds]) => seconds >= listedSecondsMin && fs.existsSync(path.join(root, file)),
);
writeDurations(committedDurationsFile, Object.fromEntries(listed));
console.log(`Wrote ${listed.length} durations to ${path.relative(root, committedDurationsFile)}.`);
