import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
const folder = new TestFolder(`import { defineConfig } from 'holdfast'; import { Plans } from '@/contract';
  enum Size { One = 1 }
  export default defineConfig({
    services: { plans: { module: './src/plans.ts', api: Plans, instances: Size.One } },
  });`);
afterAll(() => folder.close());

// The package `guards` has its own copy of Holdfast, as under pnpm.
const copy = join(folder.path, 'guards/node_modules/holdfast');
cpSync(join(repository, 'package.json'), join(copy, 'package.json'));
folder.write(
  'guards/node_modules/holdfast/src/entries/main/index.ts',
  'throw new Error("A second copy.");',
);
folder.linkPackages('holdfast');

folder.write('package.json', '{ "type": "module" }');
folder.write('tsconfig.json', '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }');
folder.write(
  'src/contract.ts',
  `import { defineApi } from 'holdfast';
  export const Plans = defineApi('plans', { read: { http: 'POST /readings' } });`,
);
folder.write('guards/index.ts', "export { HoldfastError } from 'holdfast';");
folder.write(
  'src/tiers.ts',
  `export interface Plan { tier: Tier }
  export enum Tier { Free, Paid }
  export class Meter { constructor(readonly tier: Tier) {}

    read(): void { if (process.env.BROKEN) throw new Error('The meter is broken.'); } }`,
);
folder.write(
  'src/plans.ts',
  `import { implement, HoldfastError } from 'holdfast';
  import { Meter, Plan, Tier } from './tiers.js'; import * as guards from '../guards';
  if (guards.HoldfastError !== HoldfastError) throw new Error('Two classes.');
  const plan: Plan = { tier: Tier.Paid };
  import { Plans } from './contract';
  export default implement(Plans, {
    database: { migrations: ['CREATE TABLE readings (id {id})'] },
    handlers: { read: () => new Meter(plan.tier).read() },
  });`,
);

it('loads ordinary TypeScript in the config, in a service and under `holdfast node`', async () => {
  expect(await folder.run('db', 'migrate')).toMatchObject({ code: 0, err: '' });

  folder.write('script.ts', "import { Tier } from '@/tiers'; console.log(Tier[1]);");
  expect((await folder.run('node', 'script.ts')).out).toBe('Paid\n');
});

it("simulates it, with the source's lines in stack traces", async () => {
  const cli = folder.start(['simulate', '--seeds', '1', '--workers', '1'], { BROKEN: 'true' });
  expect((await cli.exit).code).toBe(1);
  expect(cli.out + cli.err).toMatch(/Meter\.read \(.*src\/tiers\.ts:5:/);
});
