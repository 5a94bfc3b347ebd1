/** Paths of SVG for lines as small as a word: no axes, no pointer, and hundreds on a page. */

/** Nothing is drawn where nothing is known. */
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

/** What lies below a line, each stretch of it closed by itself. */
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
