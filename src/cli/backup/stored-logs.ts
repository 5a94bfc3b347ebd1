// The replicated logs in an archive, known by the ids in their replicas' journals.

import * as consumers from 'node:stream/consumers';
import { storedLogIdOf } from '../../storage/replicated-log/index.ts';
import { dataDirStore } from './local-stores.ts';

export interface StoredLog {
  readonly store: string;
  /** The first folder on the way to the journal, within the store. */
  readonly topFolder: string;
  readonly id: string;
}

interface ArchivedLogs {
  readonly services: readonly string[];
  readonly logs: readonly StoredLog[];
}

const journalFile = /(?:^|\/)log\/\d{16}\.(segment|snapshot)$/;

export const isLogJournalFile = (path: string): boolean => journalFile.test(path);

/** Reads a file of a journal. Only some of them have the id of their log. */
export async function readStoredLog(
  store: string,
  path: string,
  body: AsyncIterable<Uint8Array>,
): Promise<StoredLog[]> {
  const id = storedLogIdOf(
    path.endsWith('.snapshot') ? 'snapshot' : 'segment',
    await consumers.buffer(body),
  );
  const [topFolder = ''] = path.split('/');
  return id === undefined ? [] : [{ store, topFolder, id }];
}

/**
 * Returns a service of both archives that has a log in `next` which it did not have in `replaced`, where it
 * had another. A replica that was replaced or added has the id of its group, or none yet.
 */
export function serviceWithNewLog(replaced: ArchivedLogs, next: ArchivedLogs): string | undefined {
  return next.services.find((service) => {
    const formerIds = logIdsOf(service, replaced);
    return formerIds.size > 0 && !logIdsOf(service, next).isSubsetOf(formerIds);
  });
}

function logIdsOf(service: string, { services, logs }: ArchivedLogs): Set<string> {
  return new Set(logs.filter((log) => ownersOf(log, services).includes(service)).map(({ id }) => id));
}

/**
 * A Compose stack has a store for each instance, and a data folder has a folder for each instance or service.
 * All services share a `DATA_DIR`.
 */
function ownersOf({ store, topFolder }: StoredLog, services: readonly string[]): readonly string[] {
  if (store === dataDirStore) return services;

  const place = store === 'data' ? topFolder : store;
  return services.filter((service) => service === place || service === place.replace(/-\d+$/, ''));
}
