import type { TrialObservation, VisitedFaultPoint } from '../explore/observation.ts';
import { pointsAroundFault } from '../explore/observation.ts';
import type { TableCode } from './finding.ts';

const writeSitesMax = 2;

/** Describes where the fault was injected, such as "after reading `vouchers` (store.ts:38)". */
export function describeFaultLocation({ struck, points }: TrialObservation, namesJob = true): string {
  if (struck === undefined) return '';
  const tables = struck.tables.join(', ');
  const label = `${struck.label.slice(0, -tables.length)}\`${tables}\``;
  const site = describeSite(struck, points);
  const job = namesJob && struck.job !== undefined ? ` in ${struck.job}` : '';
  return `${label}${site}${job}`;
}

/**
 * A function that returns a query's promise without awaiting it is on no stack when the query is sent. The
 * last line that the same call or job was seen at then shows where to look.
 */
function describeSite(struck: VisitedFaultPoint, points: readonly VisitedFaultPoint[]): string {
  if (struck.site !== undefined) return ` (${struck.site})`;

  const isSameWork = ({ service, callCount, job }: VisitedFaultPoint): boolean =>
    service === struck.service && callCount === struck.callCount && job === struck.job;
  const earlier = points.slice(0, points.indexOf(struck) + 1).filter(isSameWork);
  const lastSite = earlier.findLast(({ site }) => site !== undefined)?.site;
  return lastSite === undefined ? '' : ` (later than ${lastSite})`;
}

/** Finds the lines at which the disturbed work of a trial has read and written a table. */
export function tableCodeOf(found: TrialObservation, table: string): TableCode {
  const sitesOf = (points: readonly VisitedFaultPoint[]): string[] =>
    points
      .filter(({ tables, isDuringHold }) => tables.includes(table) && !isDuringHold)
      .flatMap(({ site }) => site ?? []);

  const { earlier } = pointsAroundFault(found);
  const read = sitesOf(earlier.filter(({ kind }) => kind === 'read')).at(-1);
  const isInTitle = found.struck?.kind === 'read' && found.struck.tables.includes(table);

  // The commit of a transaction has one line for all its statements.
  const statements = sitesOf(found.uncommitted);
  const writes =
    statements.length > 0 ? statements : sitesOf(found.points.filter(({ kind }) => kind === 'commit'));
  return { table, read: isInTitle ? undefined : read, writes: [...new Set(writes)].slice(-writeSitesMax) };
}
