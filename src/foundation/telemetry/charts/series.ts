import { chartMarginLeft, roundCoordinate, svgText } from './svg.ts';

/**
 * Series differ by colour, dash and marker. The colours are from Okabe and Ito's colour-blind-safe palette.
 */
const styles = [
  { color: '#0072b2', dash: '' },
  { color: '#b85000', dash: '6 3' },
  { color: '#007a5a', dash: '2 3' },
  { color: '#9b3f7c', dash: '9 3 2 3' },
] as const;

export const seriesStyleOf = (series: number) => styles[series % styles.length] ?? styles[0];

function strokeOf(series: number): string {
  const { color, dash } = seriesStyleOf(series);
  return `stroke="${color}" stroke-width="2" stroke-dasharray="${dash}"`;
}

/** Draws the line of a series. `points` has the format `x,y x,y`. */
export function drawSeriesLine(series: number, points: string): string {
  return `<polyline points="${points}" fill="none" stroke-linecap="round" ${strokeOf(series)}/>`;
}

export function drawSeriesMarker(series: number, x: number, y: number): string {
  const left = roundCoordinate(x);
  const top = roundCoordinate(y);
  const { color } = seriesStyleOf(series);
  if (series % 2 === 0) return `<circle cx="${left}" cy="${top}" r="3.5" fill="${color}"/>`;
  return `<path d="M${left} ${roundCoordinate(y - 4.5)}l4.5 4.5l-4.5 4.5l-4.5 -4.5z" fill="${color}"/>`;
}

/** Draws the spread of a point as a translucent bar between two heights. */
export function drawSeriesRange(series: number, x: number, lowY: number, highY: number): string {
  const path = `M${roundCoordinate(x)} ${roundCoordinate(lowY)}V${roundCoordinate(highY)}`;
  return `<path d="${path}" stroke="${seriesStyleOf(series).color}" stroke-width="12" opacity="0.25"/>`;
}

/**
 * Draws the label of the y axis and the series names on one line, with markers if the lines have them.
 * `right` is the x position at which further content may start.
 */
export function drawLegend(
  yLabel: string,
  names: readonly string[],
  top: number,
  options: { hasMarks: boolean },
) {
  const lines = [svgText(chartMarginLeft, top + 12, yLabel, 'font-weight="600"')];
  let left = chartMarginLeft + 24 + yLabel.length * 6.4;
  for (const [index, name] of names.entries()) {
    lines.push(
      `<path d="M${roundCoordinate(left)} ${top + 8}h26" ${strokeOf(index)}/>`,
      ...(options.hasMarks ? [drawSeriesMarker(index, left + 13, top + 8)] : []),
      svgText(left + 32, top + 12, name),
    );
    left += 56 + name.length * 6.2;
  }
  return { lines, right: left };
}
