import type { Logger } from '../../foundation/telemetry/index.ts';
import type { LinkEvent } from '../../network/link/index.ts';
import { limits } from './limits.ts';

/** Logs the events of links between replicas. Repeated refusals are counted until the link goes down. */
export function logLinkEvents(log: Logger): (event: LinkEvent) => void {
  /** Refusals by peer and kind, in least-recently-used order. */
  const refusals = new Map<string, Map<string, number>>();
  const countRefusal = (address: string, kind: string): number => {
    const kinds = refusals.get(address) ?? new Map<string, number>();
    const times = (kinds.get(kind) ?? 0) + 1;

    refusals.delete(address);
    refusals.set(address, kinds.set(kind, times));
    // The map is bounded, because an unauthenticated peer can claim any number of addresses.
    if (refusals.size > limits.refusedPeersMax) refusals.delete(refusals.keys().next().value ?? '');
    return times;
  };

  return (event) => {
    switch (event.type) {
      case 'up':
        return log.info('peer up', { peer: event.address, proved: event.proved });
      case 'down':
        refusals.delete(event.address);
        if (event.reason.kind === 'closed') return log.info('peer left', { peer: event.address });
        return log.warn('peer down', { peer: event.address, why: event.reason.message });
      case 'silent':
        return log.warn('peer silent', { peer: event.address });
      case 'heard':
        return log.info('peer responsive again', {
          peer: event.address,
          silent_ms: Math.round(event.silentMs),
        });
      case 'paused':
        return log.warn('process paused', { paused_ms: Math.round(event.pausedMs) });
      case 'refused': {
        const { address: peer, there, reason, why: error } = event;
        const times = countRefusal(peer ?? '', `${there} ${reason}`);
        const isLogged = times === 1 || times % limits.refusalsEach === 0;
        if (!isLogged) return;

        const by = there ? 'the peer' : 'this replica';
        const repeats = times > 1 ? { times } : {};
        return log.warn('peer refused', { peer, by, reason, ...repeats, error });
      }
      default:
    }
  };
}
