export interface ChatRoomWorkload {
  readonly name: string;
  readonly rooms: number;
  readonly members: number;
  /** Messages that all members together send. */
  readonly perS: number;
  /** The target for socket.io's CPU time over ours. */
  readonly cheaperMin: number;
}

/** The rates are low enough for socket.io to sustain. */
export const chatRoomWorkloads: readonly ChatRoomWorkload[] = [
  { name: 'one room of 100', rooms: 1, members: 100, perS: 250, cheaperMin: 0.85 },
  { name: '1,000 rooms of 2', rooms: 1_000, members: 2, perS: 2_500, cheaperMin: 0.55 },
];

/** `HOLDFAST_BENCH_ROUNDS=1` for a trial. */
export const chatRoundCount = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
export const warmupMs = 2_000;
export const chatMeasurementMs = 2_000;

/** The CPU utilization at which latency is measured. */
export const latencyCpuUtilization = 0.5;
export const latencyRounds = Math.min(chatRoundCount, 3);

export const signInClients = 8;
export const tokenCheckClientCount = 32;
export const accountLoadSeconds = 3;

/** Messages that wait to be stored at any time. */
export const pendingMessageCount = 1_000;
export const storageMeasurementMs = 2_000;
export const storageRoundCount = Math.min(chatRoundCount, 3);
