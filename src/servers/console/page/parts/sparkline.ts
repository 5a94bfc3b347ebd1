import type { ServiceMetricsPoint } from '../live/past.ts';

/** SVG paths for sparklines of a request rate: no axes, no cursor, and hundreds on a page. */

type Scale = (value: number) => number;

/** Returns the path of a line, with gaps for missing values. */
export function sparklinePathOf(points: readonly ServiceMetricsPoint[], x: Scale, y: Scale): string {
  return segmentsOf(points, x, y)
    .map((segment) => `M${segment.join('L')}`)
    .join('');
}

/** Returns the area below a line, closed separately for each segment. */
export function sparklineAreaOf(points: readonly ServiceMetricsPoint[], x: Scale, y: Scale): string {
  return segmentsOf(points, x, y)
    .map((segment) => `M${segment[0]?.[0]},${y(0)}L${segment.join('L')}V${y(0)}Z`)
    .join('');
}

/** Returns the coordinates of each run of points that have a value. */
function segmentsOf(
  points: readonly ServiceMetricsPoint[],
  x: Scale,
  y: Scale,
): [x: string, y: string][][] {
  const segments: [string, string][][] = [[]];
  for (const { atMs, row } of points) {
    if (row?.perS == null) segments.push([]);
    else segments.at(-1)?.push([x(atMs).toFixed(1), y(row.perS).toFixed(1)]);
  }
  return segments.filter((segment) => segment.length > 0);
}
