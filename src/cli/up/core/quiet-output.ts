import { isRoutineLevel } from './start-noise.ts';

/**
 * The warnings that a start causes by itself: its processes become ready in any order, they compete for the
 * CPU, the demo data arrives as a burst of requests, and no schedule ran before it. A process that does not
 * start is reported by `up`.
 */
const warningsOfStart = [
  /No instance of \S+ is registered and ready/,
  /\b(?:process paused|peer silent)\b/,
  /ALERT: Load on /,
  /\bruns skipped\b/,
];

const warningLevel = /^(?:[\d-]+ [\d:.]+ )?WARN |^\{.*?"(?:log\.)?level":"warn"/i;

export interface QuietLineOptions {
  /** True until the demo data is loaded. */
  readonly isStarting: boolean;
  /** Whether `--show-logs` names the service that logged the line. */
  readonly isServiceShown: boolean;
}

/** Whether `up --quiet` leaves a line of a process out. The log files get every line. */
export function isHiddenWhenQuiet(line: string, { isStarting, isServiceShown }: QuietLineOptions): boolean {
  if (isRoutineLevel(line)) return isStarting || !isServiceShown;
  return isStarting && warningLevel.test(line) && warningsOfStart.some((warning) => warning.test(line));
}
