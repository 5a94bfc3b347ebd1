import { useState } from 'react';
import { atCurrentRevision } from './revision.ts';

interface Edits<Fields, Shown> {
  /** What the form's fields start with. It does not follow the shop while the user types. */
  readonly shown: Fields | Shown;
  /** The key of the form's fields. It changes when a save has brought in the changes of others. */
  readonly version: number;
  save(edited: Fields, send: (merged: Fields, revision: string) => Promise<unknown>): Promise<void>;
}

/**
 * For a form whose request replaces a whole record. A save applies only the user's edits to the record as it
 * is stored then. `load` resolves to undefined if none is stored, and the whole form is sent.
 */
export function useEdits<Fields extends object, Shown extends Fields | undefined>(
  initial: Shown,
  load: () => Promise<Fields | undefined>,
): Edits<Fields, Shown> {
  const [{ shown, version }, setState] = useState({ shown: initial as Fields | Shown, version: 0 });

  const save: Edits<Fields, Shown>['save'] = (edited, send) =>
    atCurrentRevision(async (revision) => {
      const merged = withEdits(shown, edited, await load()) as Fields;
      await send(merged, revision);
      setState({ shown: merged, version: isSame(merged, edited) ? version : version + 1 });
    });
  return { shown, version, save };
}

/** A three-way merge, field by field. A list counts as one value. */
function withEdits(shown: unknown, edited: unknown, stored: unknown): unknown {
  if (!isRecord(edited) || !isRecord(shown)) return isSame(shown, edited) ? stored : edited;
  if (!isRecord(stored)) return edited;

  const fields = Object.keys(edited).map((key) => [key, withEdits(shown[key], edited[key], stored[key])]);
  return { ...stored, ...Object.fromEntries(fields) };
}

function isSame(one: unknown, other: unknown): boolean {
  if (!isRecord(one) || !isRecord(other)) return JSON.stringify(one) === JSON.stringify(other);
  return Object.keys({ ...one, ...other }).every((key) => isSame(one[key], other[key]));
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
