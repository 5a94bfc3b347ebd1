import { runCollectorLoadTest } from './testing/scale.ts';

/** `scale.bench.ts <records>` prints the measurements as JSON. */
console.log(JSON.stringify(await runCollectorLoadTest(Number(process.argv[2]))));
