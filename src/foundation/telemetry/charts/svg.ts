import { escapeMarkup } from '../../std/index.ts';

/**
 * The parts of an SVG image. The image has its own background, because the surrounding web page may be light
 * or dark.
 */

export interface SvgDescription {
  readonly title: string;
  /** Alternative text for screen readers. */
  readonly description: string;
}

export const chartWidth = 960;
export const chartMarginLeft = 62;

export const chartColors = { text: '#24292f', axis: '#5a6168', grid: '#e3e6e9' } as const;

/** Where a plot lies in the picture. */
export interface PlotArea {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

export function svgDocument(
  { title, description }: SvgDescription,
  height: number,
  lines: readonly string[],
): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${chartWidth} ${height}" role="img"`,
    '  aria-labelledby="title description" font-family="system-ui, sans-serif" font-size="11">',
    `<title id="title">${escapeMarkup(title)}</title>`,
    `<desc id="description">${escapeMarkup(description)}</desc>`,
    `<rect width="${chartWidth}" height="${height}" rx="8" fill="#ffffff" stroke="#c8ccd0"/>`,
    svgText(chartMarginLeft, 28, title, 'font-size="15" font-weight="600"'),
    ...lines,
    '</svg>',
    '',
  ].join('\n');
}

export function svgText(
  x: number,
  y: number,
  content: string,
  attributes = '',
  color: string = chartColors.text,
): string {
  const place = `x="${roundCoordinate(x)}" y="${roundCoordinate(y)}"`;
  return `<text ${place} fill="${color}" ${attributes}>${escapeMarkup(content)}</text>`;
}

/** Draws a horizontal grid line with its label. The lowest one is the axis. */
export function drawGridLine(box: PlotArea, y: number, label: string, isAxis: boolean): string[] {
  const color = isAxis ? chartColors.axis : chartColors.grid;
  return [
    `<path d="M${roundCoordinate(box.left)} ${y}h${roundCoordinate(box.width)}" stroke="${color}"/>`,
    svgText(box.left - 6, y + 4, label, 'text-anchor="end"'),
  ];
}

export function roundCoordinate(value: number): number {
  return Math.round(value * 10) / 10;
}
