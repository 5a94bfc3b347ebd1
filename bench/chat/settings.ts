export interface Crowd {
  readonly name: string;
  readonly rooms: number;
  readonly members: number;
  /** Messages that all members together send. */
  readonly perS: number;
  /** The target for socket.io's CPU time over ours. */
  readonly cheaperMin: number;
}

/** The rates are low enough for socket.io to sustain. */
export const crowds: readonly Crowd[] = [
  { name: 'one room of 100', rooms: 1, members: 100, perS: 250, cheaperMin: 0.85 },
  { name: '1,000 rooms of 2', rooms: 1_000, members: 2, perS: 2_500, cheaperMin: 0.55 },
];

/** `HOLDFAST_BENCH_ROUNDS=1` for a trial. */
export const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
export const warmupMs = 2_000;
export const measuredMs = 2_000;

/** The CPU utilization at which latency is measured. */
export const loadShare = 0.5;
export const latencyRounds = Math.min(rounds, 3);

export const signInClients = 8;
export const checkClients = 32;
export const accountSeconds = 3;

/** Messages that wait to be stored at any time. */
export const pendingMessageCount = 1_000;
export const storingMs = 2_000;
export const storingRounds = Math.min(rounds, 3);
