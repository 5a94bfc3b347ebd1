import { readFileSync } from 'node:fs';
import path from 'node:path';

/** An installed checkout of an earlier release, with which a benchmark compares this one. */
export interface Baseline {
  readonly root: string;
  readonly version: string;
}

/** Returns the checkout in `BASELINE`. Without one, it says that the benchmark is skipped. */
export function findBaseline(): Baseline | undefined {
  const root = process.env.BASELINE;
  if (root === undefined) {
    console.log('Skipped: set BASELINE to an installed checkout.');
    return undefined;
  }

  const { version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  return { root: path.resolve(root), version };
}
