// Prints how many seeds per second a checkout simulates of its shop template: seeds.ts <checkout> <seeds>
// [PostgreSQL's URL]
import { join } from 'node:path';

const [checkout = '', count, postgres] = process.argv.slice(2);
const { simulate } = await import(join(checkout, 'src/entries/simulate/index.ts'));
const { default: scenario } = await import(join(checkout, 'templates/app/scenario.ts'));
const options = { ...scenario, config: join(checkout, 'templates/holdfast.config.ts'), postgres };
const seeds = Number(count);

await simulate({ ...options, seeds: Math.ceil(seeds / 6) });
const startMs = performance.now();
await simulate({ ...options, seeds });
console.log(String((1_000 * seeds) / (performance.now() - startMs)));
