// The ids of findings. Users store them in `accept`, so every form that was released stays valid.
import { type ExplorationCheckName, findingId } from './finding.ts';

export interface FindingIdentity {
  /** The short id and the differences, such as `crash:orders.place:stock.count+tickets`. */
  readonly id: string;
  /** The id without the differences, such as `crash:orders.place`. Version 0.4.0 had only this form. */
  readonly shortId: string;
  readonly check: ExplorationCheckName;
  /** The operation, job or timer that the finding is about. */
  readonly subject: string;
  /** The tables, columns and hosts in which the result differs from an allowed one. */
  readonly differsIn: readonly string[];
}

/** Keeps the characters that need no quoting in a shell. */
const idEndingOf = (place: string): string => place.replace(/[^\p{L}\p{N}_.]+/gu, '-');

/** `circumstance` ends the id of a finding that shows in no row. */
export function findingIdentityOf(
  {
    check,
    subject,
    heldAt = [],
  }: Pick<FindingIdentity, 'check' | 'subject'> & { readonly heldAt?: readonly string[] | undefined },
  places: readonly string[],
  circumstance = '',
): FindingIdentity {
  const shortId = findingId(check, `${subject} ${heldAt.join()}`);
  const differsIn = [...new Set(places)].sort();

  // A race or a crash may show in no row. Its id must differ from the short id, which covers everything.
  const fallback = check === 'race' || check === 'crash' ? noRows : idEndingOf(circumstance);
  const suffix = differsIn.map(idEndingOf).join('+') || fallback;
  return { id: suffix === '' ? shortId : `${shortId}:${suffix}`, shortId, check, subject, differsIn };
}

const noRows = 'outcome';

export const shortIdOf = (id: string): string => id.split(':', 2).join(':');
const placesIn = (id: string): string[] => id.split(':')[2]?.split('+') ?? [];

/** Whether an id names this check and subject. A race may have been held at any tables. */
export function isIdAbout(id: string, check: ExplorationCheckName, subject: string): boolean {
  const start = findingId(check, subject);
  return shortIdOf(id) === start || (check === 'race' && id.startsWith(`${start}-`));
}

/** Returns those of `ids` that together cover all differences of a finding, or none. */
export function matchingIdsOf(
  ids: readonly string[],
  { id, shortId, check, subject }: FindingIdentity,
  operations: readonly string[] = [],
): string[] {
  const exact = [id, shortId].filter((entry) => ids.includes(entry));
  if (exact.length > 0) return [...new Set(exact)];

  // The id of a race of `POST /buy-gift` begins like that of a race of `POST /buy`.
  const start = `${findingId(check, subject)}-`;
  const longer = operations
    .map((name) => `${findingId(check, name)}-`)
    .filter((each) => each.length > start.length);
  const isOwn = (entry: string): boolean =>
    shortIdOf(entry) === shortId ||
    (isIdAbout(entry, check, subject) && !longer.some((each) => entry.startsWith(each)));

  const places = placesIn(id);
  const entries = ids.filter(
    (entry) => isOwn(entry) && placesIn(entry).some((place) => places.includes(place)),
  );
  const covered = entries.flatMap(placesIn);
  return places.every((place) => covered.includes(place)) ? entries : [];
}

/** A replay also reports a finding whose differences have changed, because the bug is then not fixed. */
export const isReplayOf = (id: string, { shortId }: FindingIdentity): boolean => shortIdOf(id) === shortId;
