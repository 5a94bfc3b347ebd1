import fs from 'node:fs';
import path from 'node:path';

/** How many seconds each test file takes, by its path in the repository. */
export type TestDurations = Readonly<Record<string, number>>;

/** The list by which the queue of test files is ordered. */
export const committedDurationsFile = path.join(import.meta.dirname, 'durations.json');

/** The latest duration of each file in the runs of whole tiers in this checkout. */
export const measuredDurationsFile = path.join(import.meta.dirname, '../../.cache/test-durations.json');

export function readDurations(file: string): TestDurations {
  return fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : {};
}

export function writeDurations(file: string, durations: TestDurations): void {
  const entries = Object.entries(durations).sort(([a], [b]) => (a < b ? -1 : 1));
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}
