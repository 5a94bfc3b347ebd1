import type { InstanceRow } from '../../wire.ts';
import { limits } from '../limits.ts';

/** An instance's health, as its supervisor and its callers see it. */
export type Health =
  | 'ready'
  | 'starting'
  | 'draining'
  | 'paused'
  | 'stopped'
  | 'down'
  | 'ejected'
  | 'avoided'
  | 'half-open'
  | 'stale';

export function healthOf({ state, doubts, isSilent, since }: InstanceRow, atMs: number): Health {
  if (state === 'backing-off') return 'down';
  if (state !== 'ready') return state;
  if (doubts.some(({ breaker }) => breaker === 'half-open')) return 'half-open';
  if (doubts.some(({ use }) => use === 'ejected')) return 'avoided';
  // An instance that has just started has not been scraped yet.
  return isSilent && atMs - Date.parse(since) > limits.oldMs ? 'stale' : 'ready';
}

const words: Readonly<Record<Health, string>> = {
  ready: 'ready',
  starting: 'starting',
  draining: 'draining',
  paused: 'paused',
  stopped: 'stopped',
  down: 'down',
  ejected: 'ejected by an operator',
  avoided: 'ejected by callers',
  'half-open': 'half-open',
  stale: 'not responding',
};

export const healths = Object.keys(words) as readonly Health[];

export const wordOf = (health: Health): string => words[health];

/** States differ in shape as well as in colour. */
const shapes: Readonly<Record<Health, string>> = {
  ready: 'M6 1.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9z',
  starting: 'M6 1.5a4.5 4.5 0 0 1 0 9z',
  draining: 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8z',
  paused: 'M2.5 2h2.5v8h-2.5zM7 2h2.5v8h-2.5z',
  stopped: 'M2 5h8v2h-8z',
  down: 'M2 2l8 8M10 2l-8 8',
  ejected: 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8zM3 9l6-6',
  avoided: 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8zM3 9l6-6',
  'half-open': 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8zM6 4.5v3',
  stale: 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8z',
};

export function Dot({ health }: { readonly health: Health }) {
  return (
    <svg className="dot" data-health={health} viewBox="0 0 12 12" aria-hidden="true">
      <path d={shapes[health]} />
    </svg>
  );
}
