import { Refusal } from '../../contracts/refusals.ts';
import { isGuest } from '../../contracts/states.ts';
import { accountIdOf, isSameName, looseNameKeyOf } from './people.ts';

interface CustomerRecord {
  readonly id: number;
  readonly name: string;
  readonly email: string | null;
  readonly phone: string;
  readonly notes: string;
  readonly language: string | null;
  readonly guardian_id: number | null;
  readonly is_provisional: number;
  readonly is_blocked: number;
}

export interface MergePlan<Row> {
  readonly merged: Row;
  /** The guest whose record ends. */
  readonly removed: Row;
  /** The one of the two records whose visits get another address, as it was. */
  readonly readdressed: Row | undefined;
  /** Names the address and the account that reach the merged record. It is empty if there is neither. */
  readonly access: string;
}

/** Gives all spellings of a phone number one key, and a text that is no number none. */
export type PhoneKeyOf = (phone: string) => string | undefined;

/** Whether staff are asked if these are the same person. Anybody can have typed an unconfirmed record. */
export function areLikelySame(one: CustomerRecord, other: CustomerRecord, phoneKeyOf: PhoneKeyOf): boolean {
  const areConfirmed = one.is_provisional === 0 && other.is_provisional === 0;
  const canMerge = one.id !== other.id && (isGuest(one.id) || isGuest(other.id));
  if (!areConfirmed || !canMerge || looseNameKeyOf(one.name) !== looseNameKeyOf(other.name)) return false;

  return (one.email !== null && one.email === other.email) || haveSamePhone(one, other, phoneKeyOf);
}

function haveSamePhone(one: CustomerRecord, other: CustomerRecord, phoneKeyOf: PhoneKeyOf): boolean {
  const key = phoneKeyOf(one.phone);
  return key !== undefined && key === phoneKeyOf(other.phone);
}

/**
 * An account stays, or else a confirmed record, or else the chosen one. It gains the details that it lacks,
 * and those that differ go into its notes.
 */
export function planMerge<Row extends CustomerRecord>(
  chosen: Row,
  other: Row,
  phoneKeyOf: PhoneKeyOf,
): MergePlan<Row> | Refusal {
  if (chosen.id === other.id) return new Refusal('merge_with_itself');
  if (!isGuest(chosen.id) && !isGuest(other.id)) return new Refusal('merge_of_accounts');

  const keepsOther = !isGuest(other.id) || other.is_provisional < chosen.is_provisional;
  const kept = keepsOther ? other : chosen;
  const removed = keepsOther ? chosen : other;

  const inheritsAccess = accessTo(kept) === '' && removed.is_provisional === 0;
  const { email, guardian_id } = inheritsAccess ? removed : kept;
  const merged = {
    ...kept,
    email,
    guardian_id,
    phone: kept.phone || removed.phone,
    language: kept.language ?? removed.language,
    is_blocked: Math.max(kept.is_blocked, removed.is_blocked),
  };
  return {
    merged: { ...merged, notes: mergedNotesOf(merged, removed, phoneKeyOf) },
    removed,
    readdressed: [removed, kept].find((record) => record.email !== email),
    access: accessTo(merged),
  };
}

function accessTo(record: CustomerRecord): string {
  const accountId = accountIdOf(record);
  return [record.email, accountId && `#${accountId}`].filter(Boolean).join(', ');
}

function mergedNotesOf(merged: CustomerRecord, removed: CustomerRecord, phoneKeyOf: PhoneKeyOf): string {
  const lines = new Set([merged.notes, removed.notes]);
  if (!isSameName(merged, removed)) lines.add(removed.name);
  if (merged.email !== removed.email) lines.add(removed.email ?? '');
  if (merged.phone !== removed.phone && !haveSamePhone(merged, removed, phoneKeyOf))
    lines.add(removed.phone);
  return [...lines].filter(Boolean).join('\n');
}
