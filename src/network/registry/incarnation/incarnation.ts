import type { Host } from '../../../foundation/host/index.ts';

const startDigits = 9;
const ordered = new RegExp(`^[0-9a-z]{${startDigits}}-[0-9a-f]{8}$`);

/**
 * Returns an id for one run of a process: `<wall clock at its start, base 36>-<random>`. Later incarnations
 * of an instance sort after earlier ones, so even a freshly started registry recognises a late message from a
 * dead process.
 * @internal
 */
export function newIncarnation(host: Pick<Host, 'clock' | 'random'>): string {
  const start = Math.max(0, Math.floor(host.clock.wallMs())).toString(36).padStart(startDigits, '0');
  return `${start}-${host.random.u32().toString(16).padStart(8, '0')}`;
}

/**
 * Whether `candidate` may replace `current`. It may not if both contain a start time and the candidate's is
 * earlier. Incarnations of another form are unordered, and the last to arrive wins.
 * @internal
 */
export function mayReplace(candidate: string, current: string): boolean {
  return !ordered.test(candidate) || !ordered.test(current) || candidate >= current;
}

/** The wall time of the process's start; undefined for an incarnation of another form. */
export function incarnationStartTimeOf(incarnation: string): number | undefined {
  return ordered.test(incarnation) ? Number.parseInt(incarnation.slice(0, startDigits), 36) : undefined;
}
