import { expect, it } from 'vitest';
import { runGatewayFuzzer } from './testing/fuzz.ts';
import { RequestFuzzer } from './testing/requests.ts';
import { ResponseFuzzer } from './testing/responses.ts';

const seed = Number(process.env.SEED ?? 1);
const count = 300;

it.each([
  ['requests', RequestFuzzer],
  ['responses', ResponseFuzzer],
] as const)(`mutated %s, from seed ${seed}, never cause a misrouted response`, async (_, kind) => {
  const fuzz = await kind.start();
  expect(await runGatewayFuzzer(fuzz, { seed, goesOn: (cases) => cases < count })).toBe(count);
});
