import type { FeedEvent } from 'holdfast/cache';
import type { Logger } from 'holdfast/telemetry';

/** Logs the events of the invalidation feed. */
export function logInvalidationFeedEvents(log: Logger): (event: FeedEvent) => void {
  return (event) => {
    switch (event.type) {
      case 'live':
        log.info('the cache is in use');
        return;
      case 'lapsed':
        log.warn({ error: 'The catalog reports no changes: products are requested there until it does.' });
        return;
      case 'missed':
        log.warn({ error: 'Changes in the catalog were missed: the cache is cleared.' });
        return;
      case 'garbage':
        log.error({ error: `${event.address} sent an invalid catalog message.` });
        return;
      case 'link':
        if (event.event.type !== 'refused') return;
        log.warn({ error: `The catalog reports no changes, so nothing is kept: ${event.event.why}` });
        return;
      default:
    }
  };
}
