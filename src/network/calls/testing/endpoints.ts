import { UpstreamEndpoint } from '../core/endpoint.ts';
import { testInstance } from './upstream.ts';

/** Returns idle instances that are past slow start, with the given shares of a full load. */
export function testUpstreamEndpoints(shares: Readonly<Record<string, number>>): UpstreamEndpoint[] {
  return Object.entries(shares).map(([id, share]) => {
    const endpoint = new UpstreamEndpoint(testInstance(id, 'ready', share), 0, 0);
    endpoint.share = share;
    return endpoint;
  });
}

/** Counts how often `next` returns each name. */
export function countBalancerPicks(
  times: number,
  next: (index: number) => string,
): (name: string) => number {
  const counts = new Map<string, number>();
  for (let index = 0; index < times; index++) {
    const name = next(index);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return (name) => counts.get(name) ?? 0;
}
