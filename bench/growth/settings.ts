import type { StoreScalingParameters, StoreScalingWorkload } from './measurement.ts';

export const storeScalingSeeds = [1, 2] as const;

export const defaultStoreScalingWorkload: StoreScalingWorkload = {
  requestsPerS: 500,
  // Every other client writes: 100 writes a second in all.
  writeShare: 0.4,
  keys: 5_000,
  valueCharacters: 98,
  warmupMs: 120_000,
  settledMs: 10_000,
  measuredMs: 60_000,
  calmMs: 10_000,
  idleMs: 30_000,
  readingMs: 30_000,
};

export const baselineStoreScalingParameters: StoreScalingParameters = {
  replicas: 3,
  clients: 100,
  restarts: 0,
  copies: 1,
};

/** Each axis varies one parameter and keeps the defaults for the others. */
export const parameterSweeps = [
  { name: 'replicas', label: 'replicas', values: [3, 9, 27] },
  { name: 'clients', label: 'clients', values: [10, 100, 1_000, 10_000] },
  { name: 'restarts', label: 'restarts so far', values: [0, 10, 30, 100] },
] as const;

export type ParameterSweep = (typeof parameterSweeps)[number];

/** The average number of requests per client. A run with many clients lasts longer to reach this number. */
export const requestsPerClient = 20;

export function storeScalingWorkloadFor({ clients }: StoreScalingParameters): StoreScalingWorkload {
  const leastMs = (clients * requestsPerClient * 1_000) / defaultStoreScalingWorkload.requestsPerS;
  return {
    ...defaultStoreScalingWorkload,
    warmupMs: Math.max(defaultStoreScalingWorkload.warmupMs, leastMs),
    readingMs: Math.max(defaultStoreScalingWorkload.readingMs, leastMs),
  };
}

export function parametersForSweepValue(axis: ParameterSweep, value: number): StoreScalingParameters {
  return { ...baselineStoreScalingParameters, [axis.name]: value };
}
