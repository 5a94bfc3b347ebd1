import type { ByName } from '../declarations/wire.ts';

/** One difference between two releases that matters. */
export interface Change {
  /** The kind and the subject, such as `consumer:mail.receipts`. Several changes may share it. */
  readonly id: string;
  /** A warning depends on how the code is used, or says what could not be compared. */
  readonly severity: 'breaking' | 'warning';
  readonly problem: string;
  readonly remedy: string;
}

export const breaking = (id: string, problem: string, remedy: string): Change => ({
  id,
  severity: 'breaking',
  problem,
  remedy,
});

export const warning = (id: string, problem: string, remedy: string): Change => ({
  id,
  severity: 'warning',
  problem,
  remedy,
});

/** Looks up an own property only, because a name may be `constructor`. */
export const entryOf = <Value>(entries: ByName<Value> | undefined, name: string): Value | undefined =>
  entries !== undefined && Object.hasOwn(entries, name) ? entries[name] : undefined;

/** The entries that only `after` has. */
export const addedTo = <Value>(before: ByName<Value>, after: ByName<Value>): [string, Value][] =>
  Object.entries(after).filter(([name]) => !Object.hasOwn(before, name));
