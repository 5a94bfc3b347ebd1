import type { Logger } from '../../foundation/telemetry/index.ts';
import type { JournalEvent } from '../../storage/journal/index.ts';
import type { LogEvent } from '../../storage/replicated-log/index.ts';
import { logJournalEvents } from './journal-events.ts';
import { logLinkEvents } from './link-events.ts';

/** Logs the events of a replicated log. */
export function logRaftEvents(log: Logger): (event: LogEvent | JournalEvent) => void {
  const logLink = logLinkEvents(log);
  const logJournal = logJournalEvents(log);
  let electionTerm = 0;

  return (event) => {
    switch (event.type) {
      case 'link':
        return logLink(event.event);
      case 'leader':
        return log.info('leader', { id: event.id, term: event.term });
      case 'election':
        // Each term is logged once, because a replica without a quorum campaigns for it twice a second.
        if (event.term !== electionTerm)
          log.info('election started', { term: event.term, because: event.cause });
        electionTerm = event.term;
        return;
      case 'stepped-down':
        return log.info('stepped down', { term: event.term, because: event.why });
      case 'handover':
        return log.info('transferring leadership', { to: event.to });
      case 'doubt':
        return log.warn('recovering: the disk may have lost acknowledged data', { because: event.why });
      case 'recollected':
        return log.info('recovered', { took_ms: Math.round(event.tookMs) });
      case 'stranger':
        return log.error({ error: 'The other replicas have started a new log without this one.' });
      case 'stalled':
        return log.warn({ status: 'stalled', error: event.problem });
      case 'snapshot-refused':
        return log.error({ error: event.problem });
      case 'malformed':
        return log.error({ error: `${event.from} sent a malformed message: ${event.what}` });
      case 'doubt-note-failed':
        return log.error({ error: `The data folder cannot be written: ${event.message}` });
      default:
        return logJournal(event as JournalEvent);
    }
  };
}
