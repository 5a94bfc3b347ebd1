/** A group names the tenant of a job or a saga. Tables store it as text, which is empty for no group. */
import { HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import type { GroupScope } from '../../storage/database/index.ts';

const keyLengthMax = 255;

export const groupScopeOptions: KnownOptions<GroupScope> = { group: true, allGroups: true };

export const isStorableKey = (text: unknown): text is string =>
  typeof text === 'string' && text.length <= keyLengthMax && text.isWellFormed() && !text.includes('\0');

/** Returns a key or a group as the text to store. Throws if the database could not store it. */
export function storedKeyOf(what: string, value: unknown): string {
  const text = Number.isFinite(value) ? String(value) : value;
  if (isStorableKey(text)) return text;
  throw misuse(`${what} must be a number or a text of up to ${keyLengthMax} characters.`);
}

/**
 * Returns the stored text of the group that a read may see, or undefined if it may see all. A forgotten or
 * undefined `group` is an error, because it would show one tenant the work of another.
 */
export function groupOfScope(
  definition: { readonly name: string; readonly group?: unknown },
  { group, allGroups }: GroupScope,
): string | undefined {
  const { name } = definition;
  const hasGroups = definition.group !== undefined;

  if (group === undefined) {
    if (allGroups === true || !hasGroups) return undefined;
    throw misuse(`${name} has groups: pass { group }, or { allGroups: true } for those of everyone.`);
  }

  if (!hasGroups) throw misuse(`${name} has no groups: give its definition a group, or pass none.`);
  if (allGroups === true) throw misuse(`Pass either group or allGroups for ${name}, not both.`);
  // Work from before the definition had groups is stored with an empty one, whomever it belongs to.
  if (group === '') throw misuse(`An empty text names no group of ${name}.`);
  return storedKeyOf(`The group of ${name}`, group);
}

const misuse = (text: string): HoldfastError => new HoldfastError('internal', text);
