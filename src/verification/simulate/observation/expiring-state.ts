import { isRedisPoint } from '../primitives/points.ts';
import type { SimulatedCall } from '../run/call.ts';
import { isKeyOfCredential } from './credentials.ts';
import type { VisitedFaultPoint } from './observation.ts';

/**
 * Tells the expiring Redis keys that are the application's state, such as a one-time note or a cart, from
 * caches, locks, sessions and limiters. A call reads such a key and then changes it, and has no other work.
 */
export class ExpiringStateDetector {
  readonly #worked = new Set<string>();
  readonly #auxiliary = new Set<string>();

  get tables(): Set<string> {
    return new Set([...this.#worked].filter((table) => !this.#auxiliary.has(table)));
  }

  learn(call: SimulatedCall, all: readonly VisitedFaultPoint[]): void {
    const { operation } = call;
    const points = all.filter(({ phase, isAfterResponse }) => phase === 'after' && !isAfterResponse);
    const lastOtherWork = points.findLastIndex((point) => point.kind !== 'read' && !isRedisPoint(point));
    const accompaniesRead = operation.method === 'GET' && !points.every(isRedisPoint);

    for (const [index, { kind, key, tables }] of points.entries()) {
      const first = points.findIndex((each) => each.key === key);
      if (kind !== 'commit' || key === undefined || points[first]?.kind !== 'read') continue;

      // A cache is filled from another source, or by a read that has missed it.
      const hasOtherSource = !points.slice(first, index).every(isRedisPoint);
      const isFill = points[first].isMiss && (hasOtherSource || operation.method === 'GET');
      const isGuard = index < lastOtherWork || accompaniesRead || isKeyOfCredential(key, call);
      for (const table of tables) {
        if (isFill || isGuard) this.#auxiliary.add(table);
        else if (lastOtherWork < 0) this.#worked.add(table);
      }
    }
  }
}
