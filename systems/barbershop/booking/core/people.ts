import { isGuest } from '../../contracts/states.ts';
import { limits } from '../limits.ts';

/** Drops case, accents and punctuation, so that "jose" finds "José", and "5550123" finds "555 01-23". */
export const searchKeyOf = (text: string): string =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '');

/** Spellings that people type for each other, as in Müller, Mueller and Muller, or Groß and Gross. */
export const looseSpellings = [
  ['ae', 'a'],
  ['oe', 'o'],
  ['ue', 'u'],
  ['ß', 'ss'],
  ['æ', 'a'],
  ['ø', 'o'],
  ['ı', 'i'],
  ['ł', 'l'],
] as const;

export const looseKeyOf = (text: string): string =>
  looseSpellings.reduce((key, [spelling, plain]) => key.replaceAll(spelling, plain), searchKeyOf(text));

export const looseNameKeyOf = (name: string): string => looseKeyOf(name) || name;

/** A name without letters or digits is the same only as itself. */
export const isSameName = (one: { readonly name: string }, other: { readonly name: string }): boolean =>
  (searchKeyOf(one.name) || one.name) === (searchKeyOf(other.name) || other.name);

/** What the desk's page stores, in each of its languages, for a customer whose name nobody has asked. */
export const walkInNames = ['Walk-in', 'Laufkundschaft', 'Sin cita', 'Sans rendez-vous', 'Sem marcação'];

/** The customer's own account, or the one that books for them. */
export function accountIdOf(
  customer: { readonly id: number; readonly guardian_id: number | null } | undefined,
): number | undefined {
  if (customer === undefined) return undefined;
  return isGuest(customer.id) ? (customer.guardian_id ?? undefined) : customer.id;
}

export const hasPhone = (customer: { readonly phone: string } | undefined): boolean =>
  (customer?.phone.match(/\d/g)?.length ?? 0) >= limits.phoneDigitsMin;
