import type { SourceEvent } from 'holdfast/cache';
import type { JournalEvent } from 'holdfast/journal';
import type { Logger } from 'holdfast/telemetry';

/** Logs the events of the journal and the cache subscribers. */
export function logCatalogEvents(log: Logger): (event: JournalEvent | SourceEvent) => void {
  /** A cache whose subscription is refused keeps retrying, so repeated refusals are logged once. */
  let refused = '';
  return (event) => {
    switch (event.type) {
      case 'full': {
        const error = 'The disk is full: soon, or already, nothing more is sold. Reads go on. Free space.';
        log.error({ status: 'full', error });
        return;
      }
      case 'deleted': {
        const error =
          'The journal was deleted, so nothing more is sold. This process has the only copy of the stock: ' +
          'save GET /catalog.csv before you stop it.';
        log.error({ status: 'deleted', error });
        return;
      }
      case 'room':
        log.info('the disk has space again');
        return;
      case 'snapshot-failed':
        log.warn({ error: `The journal could not be compacted: ${event.failure.message}` });
        return;
      case 'lapsed':
        log.warn('a cache subscriber disconnected unexpectedly', { subscriber: event.subscriber });
        return;
      case 'refused':
        log.warn('too many caches follow: one more is by-passed', { subscriber: event.subscriber });
        return;
      case 'link': {
        if (event.event.type !== 'refused') return;
        const { address, why } = event.event;
        if (`${address} ${why}` !== refused) log.warn('a cache was refused', { peer: address, error: why });
        refused = `${address} ${why}`;
        return;
      }
      default:
    }
  };
}
