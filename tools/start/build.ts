// Bundles the programs on the command line, one at a time, because each build needs several hundred MiB.
import { buildBundle } from './bundles.ts';

for (const main of process.argv.slice(2)) {
  // A program that cannot be bundled runs from its sources, and Node reports what is wrong with them.
  await buildBundle(main).catch(() => {});
}
