export const logBenchConcurrencyLevels = [32, 256] as const;
export const logBenchValueBytes = 256;
export const logBenchKeyCount = 10_000;
export const logBenchRoundCount = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 4);
export const logBenchRunSeconds = 3;
/** The link client is a new Node process in every run, so it warms up each time. */
export const linkClientWarmupMs = 500;
