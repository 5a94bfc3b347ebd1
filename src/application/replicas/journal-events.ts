import type { Logger } from '../../foundation/telemetry/index.ts';
import type { JournalEvent } from '../../storage/journal/index.ts';

export const deletedJournalProblem =
  'The journal was deleted, so writes are refused. This process has the only copy of the data, and still ' +
  'serves reads: read the data out before you stop it, or restore a backup.';

type Event = JournalEvent | { readonly type: 'snapshot-failed'; readonly message: string };

/** Logs the problems of a replica's journal. A failing compaction is logged once, until one succeeds. */
export function logJournalEvents(log: Logger): (event: Event) => void {
  let isFailing = false;
  return (event) => {
    switch (event.type) {
      case 'damage': {
        const { file, offset, what, where } = event.damage;
        const error = `The journal is damaged: ${what}. Missing records are fetched from the other replicas.`;
        return log.error({ status: 'damaged', file, offset, where, error });
      }
      case 'full':
        return log.error({
          status: 'full',
          error: 'The disk is full: writes are refused, and reads continue. Free some space.',
        });
      case 'deleted':
        return log.error({ status: 'deleted', error: deletedJournalProblem });
      case 'room':
        return log.info('the disk has free space again');
      case 'snapshot':
        isFailing = false;
        return;
      case 'snapshot-failed': {
        const why = 'failure' in event ? event.failure.message : event.message;
        if (!isFailing) log.warn({ error: `Journal compaction failed: ${why}` });
        isFailing = true;
        return;
      }
      default:
    }
  };
}
