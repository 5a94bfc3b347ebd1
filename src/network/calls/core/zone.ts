import { limits } from '../limits.ts';
import type { UpstreamEndpoint } from './endpoint.ts';

/**
 * Returns the instances in the local zone if at least half of their weight is usable, and their weight is at
 * least half of a zone's fair share. Otherwise returns all instances. Calls that exceed the local zone's
 * capacity go to other zones in either case.
 */
export function endpointsInPreferredZone(
  usable: readonly UpstreamEndpoint[],
  all: readonly UpstreamEndpoint[],
  zone: string | undefined,
): readonly UpstreamEndpoint[] {
  if (zone === undefined) return usable;
  const near = usable.filter(({ instance }) => instance.zone === zone);
  const zones = new Set(all.map(({ instance }) => instance.zone)).size;
  const nearInAll = weightOf(all.filter(({ instance }) => instance.zone === zone));
  const fairShare = weightOf(all) / zones;
  const isEnough =
    nearInAll >= limits.zoneShareMin * fairShare && weightOf(near) >= limits.zoneUsableMin * nearInAll;
  return isEnough ? near : usable;
}

const weightOf = (endpoints: readonly UpstreamEndpoint[]): number =>
  endpoints.reduce((sum, { instance }) => sum + instance.weight, 0);
