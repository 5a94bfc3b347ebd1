import type { ThroughputSample } from '../measure/rounds.ts';

export const benchCallsInFlight = 64;
const warmupMs = 1_500;
export const callMeasurementMs = 4_000;

/** Makes calls in a closed loop, `benchCallsInFlight` at a time, and prints this process's cost per call. */
export async function runClosedCallLoop(call: () => Promise<unknown>): Promise<void> {
  await during(warmupMs, call);
  console.log('measuring');
  const cpu = process.cpuUsage();
  const startedAtMs = performance.now();
  const calls = await during(callMeasurementMs, call);
  const tookMs = performance.now() - startedAtMs;
  const { user, system } = process.cpuUsage(cpu);
  const sample: ThroughputSample = { perS: (calls * 1_000) / tookMs, cpuUs: (user + system) / calls };
  console.log(JSON.stringify(sample));
  process.exit(0);
}

async function during(ms: number, call: () => Promise<unknown>): Promise<number> {
  const untilMs = performance.now() + ms;
  let calls = 0;
  const one = async (): Promise<void> => {
    while (performance.now() < untilMs) {
      await call();
      calls += 1;
    }
  };
  await Promise.all(Array.from({ length: benchCallsInFlight }, one));
  return calls;
}

/** Every client checks its responses, so that a wrong one cannot count as a fast one. */
export function checkEchoResponse(value: unknown): void {
  if ((value as { echo?: unknown } | undefined)?.echo !== 'hello') {
    throw new Error(`Wrong answer: ${JSON.stringify(value)}`);
  }
}
