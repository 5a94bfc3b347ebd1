import { limits } from '../limits.ts';
import type { Endpoint } from './endpoint.ts';

/**
 * Returns the instances in the local zone if at least half of their weight is usable and they have at least
 * half a fair share of all zones. Otherwise returns all. Overflow goes to other zones anyway.
 */
export function preferredZone(
  usable: readonly Endpoint[],
  all: readonly Endpoint[],
  zone: string | undefined,
): readonly Endpoint[] {
  if (zone === undefined) return usable;
  const near = usable.filter(({ instance }) => instance.zone === zone);
  const zones = new Set(all.map(({ instance }) => instance.zone)).size;
  const nearInAll = weightOf(all.filter(({ instance }) => instance.zone === zone));
  const fairShare = weightOf(all) / zones;
  const isEnough =
    nearInAll >= limits.zoneShareMin * fairShare && weightOf(near) >= limits.zoneUsableMin * nearInAll;
  return isEnough ? near : usable;
}

const weightOf = (endpoints: readonly Endpoint[]): number =>
  endpoints.reduce((sum, { instance }) => sum + instance.weight, 0);
