import { expect, inject, it } from 'vitest';
import { seedOf } from '../../../foundation/host/acceptance/index.ts';
import { runGatewayFuzzer } from './testing/fuzz.ts';
import { RequestFuzzer } from './testing/requests.ts';
import { ResponseFuzzer } from './testing/responses.ts';

const seed = seedOf(import.meta.url);
/** The total duration of both fuzzers. */
const minutes = Number(process.env.HOLDFAST_SOAK_MINUTES ?? (inject('isFull') ? 30 : 2));
const eachMs = (minutes * 60_000) / 2;

it.each([
  ['requests', RequestFuzzer],
  ['responses', ResponseFuzzer],
] as const)(
  `mutated %s for half of ${minutes} minutes, from seed ${seed} on`,
  async (_, kind) => {
    const untilMs = performance.now() + eachMs;
    const cases = await runGatewayFuzzer(await kind.start(), {
      seed,
      goesOn: () => performance.now() < untilMs,
    });
    console.log(`${cases.toLocaleString('en')} cases`);
    expect(cases).toBeGreaterThan(minutes * 100);
  },
  eachMs + 60_000,
);
