import type { RecordByName } from '../declarations/wire.ts';

/** One difference between two releases that may break compatibility. */
export interface ReleaseChange {
  /** The kind and the subject, such as `consumer:mail.receipts`. Several changes may share it. */
  readonly id: string;
  /**
   * A change is only a warning if its impact depends on how the code is used, or if it could not be compared.
   */
  readonly severity: 'breaking' | 'warning';
  readonly problem: string;
  readonly remedy: string;
}

export const breakingChange = (id: string, problem: string, remedy: string): ReleaseChange => ({
  id,
  severity: 'breaking',
  problem,
  remedy,
});

export const warningReleaseChange = (id: string, problem: string, remedy: string): ReleaseChange => ({
  id,
  severity: 'warning',
  problem,
  remedy,
});

/** Looks up an own property only, because a name may be `constructor`. */
export const getOwnRecordValue = <Value>(
  entries: RecordByName<Value> | undefined,
  name: string,
): Value | undefined => (entries !== undefined && Object.hasOwn(entries, name) ? entries[name] : undefined);

/** The entries that only `after` has. */
export const addedEntries = <Value>(
  before: RecordByName<Value>,
  after: RecordByName<Value>,
): [string, Value][] => Object.entries(after).filter(([name]) => !Object.hasOwn(before, name));
