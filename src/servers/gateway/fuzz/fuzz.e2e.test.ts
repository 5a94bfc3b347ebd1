import { expect, it } from 'vitest';
import { seedOf } from '../../../foundation/host/acceptance/index.ts';
import { runGatewayFuzzer } from './testing/fuzz.ts';
import { RequestFuzzer } from './testing/requests.ts';
import { ResponseFuzzer } from './testing/responses.ts';

const seed = seedOf(import.meta.url);
const count = 300;

it.each([
  ['requests', RequestFuzzer],
  ['responses', ResponseFuzzer],
] as const)(`mutated %s, from seed ${seed}, never cause a misrouted response`, async (_, kind) => {
  const fuzz = await kind.start();
  expect(await runGatewayFuzzer(fuzz, { seed, goesOn: (cases) => cases < count })).toBe(count);
});
