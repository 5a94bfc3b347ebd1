import { findingId } from '../report/finding.ts';
import type { SimulatedCallSource } from './call.ts';

const slugOf = (name: string): string => findingId('race', name).slice('race:'.length);

/**
 * Translates the accepted ids of version 0.4.0 whose operation has since been renamed or split, as
 * `POST /graphql` has. Returns, for each of today's ids, the entry that accepts it.
 */
export function renamedAcceptedIds(
  accept: Readonly<Record<string, string>>,
  renames: SimulatedCallSource['renames'] = [],
): Map<string, string> {
  const entries = new Map<string, string>();

  for (const entry of Object.keys(accept)) {
    const [check, subject, differences] = entry.split(':');
    if (differences !== undefined) continue;

    for (const { from, to } of renames) {
      const renamed = `-${subject}-`.replace(`-${slugOf(from)}-`, `-${slugOf(to)}-`);
      const id = `${check}:${renamed.slice(1, -1)}`;
      if (!Object.hasOwn(accept, id)) entries.set(id, entry);
    }
  }
  return entries;
}
