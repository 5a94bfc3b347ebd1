export interface ChatRoomWorkload {
  readonly name: string;
  readonly rooms: number;
  readonly members: number;
  /** The total number of messages per second that the chat clients send. */
  readonly perS: number;
}

/** The rates are low enough for socket.io to sustain. */
export const chatRoomWorkloads: readonly ChatRoomWorkload[] = [
  { name: 'one room of 100', rooms: 1, members: 100, perS: 250 },
  { name: '1,000 rooms of 2', rooms: 1_000, members: 2, perS: 2_500 },
];

/** The number of rounds. Set `HOLDFAST_BENCH_ROUNDS=1` for a quick trial run. */
export const chatBenchRoundCount = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
export const warmupMs = 2_000;
export const chatMeasurementMs = 2_000;

/** The CPU utilization at which latency is measured. */
export const latencyTestCpuUtilization = 0.5;
export const latencyTestRoundCount = Math.min(chatBenchRoundCount, 3);

export const signInClientCount = 8;
export const tokenCheckClientCount = 32;
export const authLoadTestSeconds = 3;

/** The number of messages that are waiting to be stored at any time. */
export const storageBenchBacklogLength = 1_000;
export const storageMeasurementMs = 2_000;
export const storageBenchRoundCount = Math.min(chatBenchRoundCount, 3);
