import os from 'node:os';

/** Counts the whole machine, because tests also keep servers busy that they did not start. */
function busySeconds(): number {
  const busyMs = os.cpus().map(({ times }) => times.user + times.nice + times.sys + times.irq);
  return busyMs.reduce((sum, ms) => sum + ms, 0) / 1_000;
}

/** Returns a function that describes the CPU time since this call, in one line. */
export function startCpuTimer(): () => string {
  const startBusySeconds = busySeconds();
  const startMs = performance.now();

  return () => {
    const cpuSeconds = busySeconds() - startBusySeconds;
    const seconds = (performance.now() - startMs) / 1_000;
    const coreCount = os.cpus().length;
    const percent = (100 * cpuSeconds) / (seconds * coreCount);
    return (
      `CPU time of the machine: ${cpuSeconds.toFixed(0)} s in ${(seconds / 60).toFixed(1)} minutes, ` +
      `${percent.toFixed(0)} % of ${coreCount} cores.`
    );
  };
}
