import { round, text } from './svg.ts';

/**
 * Series differ by colour, dash and marker. The colours are from Okabe and Ito's colour-blind-safe palette.
 */
const styles = [
  { color: '#0072b2', dash: '' },
  { color: '#b85000', dash: '6 3' },
  { color: '#007a5a', dash: '2 3' },
  { color: '#9b3f7c', dash: '9 3 2 3' },
] as const;

export interface SeriesStyle {
  readonly color: string;
  readonly dash: string;
}

export function styleOf(series: number): SeriesStyle {
  return styles[series % styles.length] as SeriesStyle;
}

/** `points` as `x,y x,y`. */
export function line(series: number, points: string): string {
  const { color, dash } = styleOf(series);
  const stroke = `stroke="${color}" stroke-width="2" stroke-dasharray="${dash}"`;
  return `<polyline points="${points}" fill="none" stroke-linecap="round" ${stroke}/>`;
}

export function mark(series: number, x: number, y: number): string {
  const [left, top] = [round(x), round(y)];
  const { color } = styleOf(series);
  if (series % 2 === 0) return `<circle cx="${left}" cy="${top}" r="3.5" fill="${color}"/>`;
  return `<path d="M${left} ${round(y - 4.5)}l4.5 4.5l-4.5 4.5l-4.5 -4.5z" fill="${color}"/>`;
}

export interface Legend {
  readonly lines: readonly string[];
  /** The x position at which further content may start. */
  readonly right: number;
}

/** Draws the series names on one line starting at `left`, with markers if the lines have them. */
export function legend(
  names: readonly string[],
  start: number,
  top: number,
  options: { readonly hasMarks: boolean },
): Legend {
  const lines: string[] = [];
  let left = start;
  for (const [index, name] of names.entries()) {
    const { color, dash } = styleOf(index);
    const stroke = `stroke="${color}" stroke-width="2" stroke-dasharray="${dash}"`;
    lines.push(
      `<path d="M${round(left)} ${top + 8}h26" ${stroke}/>`,
      ...(options.hasMarks ? [mark(index, left + 13, top + 8)] : []),
      text(left + 32, top + 12, name),
    );
    left += 56 + name.length * 6.2;
  }
  return { lines, right: left };
}
