/** The states of the record of a service's database, and the JSON in which they are stored. */

import { unreachable } from '../../../foundation/std/index.ts';

export interface SqliteLocation {
  readonly file: string;
}

/** Poolers and failovers change a server's address, so `server` only serves messages. */
export interface PostgresLocation {
  readonly database: string;
  readonly server?: string | undefined;
  /** The URL's `schema`, or '' for none. It is missing where that was not recorded. */
  readonly schema?: string | undefined;
}

export type DatabaseLocation = SqliteLocation | PostgresLocation;

export type DatabaseRecord =
  /** The service has its data there. `restoreId` names the restore that has filled a PostgreSQL database. */
  | {
      readonly state: 'in use';
      readonly location: DatabaseLocation;
      readonly restoreId?: string | undefined;
    }
  /** The operator has chosen this database, and the service has not opened it yet. So it may be empty. */
  | { readonly state: 'accepted'; readonly location: DatabaseLocation }
  /** The service has left this database for the private server of `up`, which is not recorded. */
  | { readonly state: 'left'; readonly location: DatabaseLocation }
  /** `db copy` has copied the file `source` there, and has not ended. */
  | { readonly state: 'moving'; readonly location: DatabaseLocation; readonly source: string };

/** A record on the disk and in a backup. Earlier releases read it too. */
export type StoredDatabaseRecord = DatabaseLocation & {
  readonly isAccepted?: boolean | undefined;
  readonly isLeft?: boolean | undefined;
  readonly copiedFrom?: string | undefined;
  readonly restoreId?: string | undefined;
};

export function decodeDatabaseRecord(stored: StoredDatabaseRecord): DatabaseRecord {
  const { isAccepted, isLeft, copiedFrom, restoreId, ...location } = stored;

  // Up to 0.12.0, `isLeft` was added to whatever the record had.
  if (isLeft) return { state: 'left', location };
  if (copiedFrom !== undefined) return { state: 'moving', location, source: copiedFrom };
  if (isAccepted) return { state: 'accepted', location };
  return { state: 'in use', location, restoreId };
}

export function encodeDatabaseRecord(record: DatabaseRecord): StoredDatabaseRecord {
  switch (record.state) {
    case 'in use':
      return { ...record.location, restoreId: record.restoreId };
    case 'accepted':
      return { ...record.location, isAccepted: true };
    case 'left':
      return { ...record.location, isLeft: true };
    case 'moving':
      return { ...record.location, copiedFrom: record.source };
    default:
      return unreachable(record);
  }
}

export function describeLocation(location: DatabaseLocation): string {
  if ('file' in location) return location.file;
  return `the PostgreSQL database "${location.database}"${location.server ? ` at ${location.server}` : ''}`;
}
