import type { Logger } from '../../foundation/telemetry/index.ts';
import type { StoreEvent } from '../../storage/causal-store/index.ts';
import type { JournalEvent } from '../../storage/journal/index.ts';
import { logJournalEvents } from './journal-events.ts';
import { logLinkEvents } from './link-events.ts';

const quotaReached =
  'The store has reached its quota, and refuses writes that would grow it. Delete keys, or raise the quota.';
const membersLeft =
  'The data folder is at a new address, and the configured view names none of its members, so this ' +
  'replica has left them. To join them again, add one of them to the view.';

/** Logs the events of a causal store. */
export function logCausalStoreEvents(log: Logger): (event: StoreEvent | JournalEvent) => void {
  const logLink = logLinkEvents(log);
  const logJournal = logJournalEvents(log);
  const logError = (error: string, fields = {}): void => log.error({ ...fields, error });

  return (event) => {
    switch (event.type) {
      case 'link':
        return logLink(event.event);
      case 'started':
        return log.info('store opened', { node: event.node, start: event.start });
      case 'cut':
        return log.warn('cut off', { peer: event.peer });
      case 'exchange':
        if (event.isFirstAfterCut) log.info('exchanged again', { peer: event.peer });
        return;
      case 'rejoining':
        return log.info('joining', { through: event.through, because: event.because });
      case 'snapshot-taken':
        return log.info('snapshot installed', { peer: event.from, keys: event.keys });
      case 'collected':
        return log.debug('tombstones collected', { count: event.tombstones });
      case 'fenced': {
        const error = `${event.by} reports that this replica was removed. Add it to the view, or restart it.`;
        return log.warn({ status: 'fenced', error });
      }
      case 'members-left':
        return log.warn({ status: 'apart', left: event.addresses.join(','), error: membersLeft });
      case 'stalled':
        return log.warn({ status: 'stalled', error: event.problem });
      case 'disk-health':
        if (event.problem === undefined) return log.info('the disk writes again');
        return log.warn({ status: 'disk', error: event.problem });
      case 'quarantined':
        return logError(
          `${event.writes} writes arrived too late to determine whether they had been deleted. They are in ` +
            'quarantine-*.jsonl in the data folder: write those that you still want again.',
          { status: 'quarantined' },
        );
      case 'quarantine-failed':
        return logError(`The quarantine cannot be written: ${event.message}`);
      case 'many-starts': {
        const error =
          `The store allows ${event.startsMax} starts over all replicas, and ${event.starts} are used. ` +
          'Copy its keys into a new store before the limit, and find out why replicas restart so often.';
        return log.warn({ status: 'starts', error });
      }
      case 'join-refused':
        return logError(`${event.peer} cannot join: there are ${event.membersMax} members, the maximum.`);
      case 'stamp-refused':
        return logError(`${event.peer} sends timestamps years ahead, which are rejected. Fix its clock.`, {
          stamp: event.stamp,
        });
      case 'collection-held': {
        const error =
          `${event.by} is unreachable: ${event.tombstones} tombstones are kept until it returns. ` +
          'If it will not return, remove it from the view.';
        return log.warn({ status: 'held', error });
      }
      case 'quota-reached':
        return log.warn({ status: 'quota', quota_bytes: event.quotaBytes, error: quotaReached });
      case 'peer-garbage':
        return logError(`${event.peer} sent a malformed message: ${event.what}`);
      case 'journal-snapshot-failed':
        return logJournal({ type: 'snapshot-failed', message: event.message });
      default:
        return logJournal(event as JournalEvent);
    }
  };
}
