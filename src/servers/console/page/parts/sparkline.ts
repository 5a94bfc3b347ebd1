/** SVG paths for sparklines: no axes, no cursor, and hundreds on a page. */

/** Returns the path of a line, with gaps for missing values. */
export function lineOf(
  timesMs: readonly number[],
  values: readonly (number | null)[],
  x: (ms: number) => number,
  y: (value: number) => number,
): string {
  let path = '';
  let isDrawing = false;
  for (const [index, value] of values.entries()) {
    if (value !== null)
      path += `${isDrawing ? 'L' : 'M'}${x(timesMs[index] ?? 0).toFixed(1)} ${y(value).toFixed(1)}`;
    isDrawing = value !== null;
  }
  return path;
}

/** Returns the area below a line, closed separately for each segment. */
export function areaOf(
  timesMs: readonly number[],
  values: readonly (number | null)[],
  x: (ms: number) => number,
  y: (value: number) => number,
): string {
  let path = '';
  let firstX: string | undefined;
  for (const [index, value] of [...values, null].entries()) {
    const atX = x(timesMs[index] ?? 0).toFixed(1);
    if (value !== null) {
      path +=
        firstX === undefined
          ? `M${atX} ${y(0)}L${atX} ${y(value).toFixed(1)}`
          : `L${atX} ${y(value).toFixed(1)}`;
      firstX ??= atX;
    } else if (firstX !== undefined) {
      path += `V${y(0)}Z`;
      firstX = undefined;
    }
  }
  return path;
}
