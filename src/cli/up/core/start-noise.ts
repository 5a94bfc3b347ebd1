const routine = /^(?:[\d-]+ [\d:.]+ )?(?:INFO|DEBUG) |^\{.*?"(?:log\.)?level":"(?:info|debug)"/i;

/** Whether a line has the level INFO or DEBUG. */
export const isRoutineLevel = (line: string): boolean => routine.test(line);

export interface StartupLogFilterOptions {
  /** The address of the collector, which starts last: a failed export to it is expected. */
  readonly collector: string | undefined;
  /**
   * Whether the `listening` log line, which names the port, is still shown for programs that parse the
   * output.
   */
  readonly keepsPort: boolean;
}

/** Whether a line that a process logs while the topology starts is left out of the output of `up`. */
export function isRoutineStartupLine(
  line: string,
  { collector, keepsPort }: StartupLogFilterOptions,
): boolean {
  if (isRoutineLevel(line)) return !(keepsPort && /\blistening\b/.test(line));
  // The gateway may start before the registry. A registry that really fails is reported separately.
  if (/The registry says nothing of .*ECONNREFUSED/.test(line)) return true;
  return collector !== undefined && /Exporting \w+ to /.test(line) && line.includes(` to ${collector}/`);
}
