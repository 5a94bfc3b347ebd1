// Preloaded into every process under `up --inspect`. Holdfast measures all deadlines and leases with the two
// functions replaced here, and its timers fire only when they are due by `performance.now`.

import inspector from 'node:inspector';
import { isMainThread } from 'node:worker_threads';
import { limits } from '../../limits.ts';
import { PausableClock, pausableClockFileEnvVariable } from './pausable-clock.ts';

const clock = new PausableClock(process.env[pausableClockFileEnvVariable] ?? '', 'r+');
const realNow = performance.now.bind(performance);
const realDateNow = Date.now;
const stoppedBeforeMs = clock.stoppedMs();
let latestMs = 0;

performance.now = () => {
  // The maximum keeps time from running backwards, which could happen because the two clocks are read a
  // moment apart.
  latestMs = Math.max(latestMs, realNow() - (clock.stoppedMs() - stoppedBeforeMs));
  return latestMs;
};
Date.now = () => Math.round(realDateNow() - clock.stoppedMs());

if (isMainThread && process.execArgv.some((argument) => argument.startsWith('--inspect='))) {
  setInterval(() => clock.advance(), limits.inspectAdvanceMs).unref();
  // Node would otherwise wait for the debugger to disconnect, and delay every restart.
  process.on('exit', () => inspector.close());
}
