import type { InstanceRow } from '../../wire.ts';
import { limits } from '../limits.ts';

const ring = 'M6 2a4 4 0 1 0 0 8a4 4 0 1 0 0-8z';

/** States differ in the shape of their dot as well as in its colour. */
const states = {
  ready: { word: 'ready', shape: 'M6 1.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9z' },
  starting: { word: 'starting', shape: 'M6 1.5a4.5 4.5 0 0 1 0 9z' },
  draining: { word: 'draining', shape: ring },
  paused: { word: 'paused', shape: 'M2.5 2h2.5v8h-2.5zM7 2h2.5v8h-2.5z' },
  stopped: { word: 'stopped', shape: 'M2 5h8v2h-8z' },
  down: { word: 'down', shape: 'M2 2l8 8M10 2l-8 8' },
  ejected: { word: 'ejected by an operator', shape: `${ring}M3 9l6-6` },
  avoided: { word: 'ejected by callers', shape: `${ring}M3 9l6-6` },
  'half-open': { word: 'half-open', shape: `${ring}M6 4.5v3` },
  stale: { word: 'not responding', shape: ring },
};

/** An instance's health, as its supervisor and its callers see it. */
export type InstanceHealth = keyof typeof states;

export function instanceHealthOf(
  { state, doubts, isSilent, since }: InstanceRow,
  atMs: number,
): InstanceHealth {
  if (state === 'backing-off') return 'down';
  if (state !== 'ready') return state;
  const current = doubts.filter(({ isExpired }) => !isExpired);
  if (current.some(({ breaker }) => breaker === 'half-open')) return 'half-open';
  if (current.some(({ use }) => use === 'ejected')) return 'avoided';
  // An instance that has just started does not count as stale, because it has not been scraped yet.
  return isSilent && atMs - Date.parse(since) > limits.oldMs ? 'stale' : 'ready';
}

export const healthStates = Object.keys(states) as readonly InstanceHealth[];

export const healthLabel = (health: InstanceHealth): string => states[health].word;

export function HealthDot({ health }: { readonly health: InstanceHealth }) {
  return (
    <svg className="dot" data-health={health} viewBox="0 0 12 12" aria-hidden="true">
      <path d={states[health].shape} />
    </svg>
  );
}
