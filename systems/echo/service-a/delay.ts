import { HoldfastError } from 'holdfast/std';

/** Maximum delay of an echo, in seconds. The delay shows how a slow service affects its callers. */
export const echoDelaySecondsMax = 5;

/** Clamps the requested delay to its limits. Throws `invalid_argument` if it is not a number. */
export function clampEchoDelaySeconds(seconds: unknown): number {
  const value = typeof seconds === 'string' && seconds.trim() !== '' ? Number(seconds) : seconds;
  if (typeof value !== 'number' || Number.isNaN(value)) {
    const given = JSON.stringify(seconds);
    const text = `The delay must be a number of seconds from 0 to ${echoDelaySecondsMax}, not ${given}.`;
    throw new HoldfastError('invalid_argument', text);
  }
  return Math.min(echoDelaySecondsMax, Math.max(0, value));
}

/** Reads `-d N`, `--delay N`, `-dN`, `--delay=N`. Throws `invalid_argument` on anything else. */
export function parseDelayArgument(args: readonly string[]): number {
  let seconds = 0;
  for (let index = 0; index < args.length; index++) {
    const arg = args[index] as string;
    const match = /^(?:-d|--delay)(?:=(.*)|(?<=-d)(.+))?$/s.exec(arg);
    if (match === null) {
      const text = `There is no option ${arg}. Usage: main.ts [-d|--delay SECONDS]`;
      throw new HoldfastError('invalid_argument', text);
    }
    const inline = match[1] ?? match[2];
    if (inline === undefined) index += 1;
    seconds = clampEchoDelaySeconds(inline ?? args[index]);
  }
  return seconds;
}
