import { axisTickInterval, formatNumber } from './scale.ts';
import { drawLegend, drawSeriesLine, drawSeriesMarker, drawSeriesRange, seriesStyleOf } from './series.ts';
import {
  chartMarginLeft,
  chartWidth,
  drawGridLine,
  type PlotArea,
  roundCoordinate,
  type SvgDescription,
  svgDocument,
  svgText,
} from './svg.ts';

/**
 * Line charts as SVG: rows of panels, with one panel per varied parameter. Positions on the x axis are evenly
 * spaced, whatever their values.
 */
export interface LineChart extends SvgDescription {
  readonly rows: readonly ChartRow[];
}

/** @internal */
export interface ChartRow {
  /** The label of the y axis, with its unit. */
  readonly yLabel: string;
  readonly series: readonly string[];
  /** One y axis for all panels, so that they can be compared; else each has its own. */
  readonly hasOneScale: boolean;
  readonly panels: readonly ChartPanel[];
}

export interface ChartPanel {
  /** The title is drawn above the panel. */
  readonly title?: string | undefined;
  readonly xLabel: string;
  readonly places: readonly string[];
  /** The values by series, then by x position; NaN where nothing was measured. */
  readonly values: readonly (readonly number[])[];
  /** The spread of each value, in the same order. It is drawn as a bar. */
  readonly ranges?: readonly (readonly (ValueRange | undefined)[])[] | undefined;
}

interface ValueRange {
  readonly low: number;
  readonly high: number;
}

const panelHeight = 190;
const rowHeight = 268;
const titleHeight = 18;
const headHeight = 44;
const margin = { left: chartMarginLeft, between: 50, right: 22, legend: 28 } as const;
const labelHeight = 12;
/** The distance between a point and its label. */
const labelGap = 8;

export function drawLineChart({ title, description, rows }: LineChart): string {
  const lines: string[] = [];
  let top = headHeight;
  for (const row of rows) {
    const above = row.panels.some((panel) => panel.title !== undefined) ? titleHeight : 0;
    lines.push(...drawRow(row, top, above));
    top += rowHeight + above;
  }
  return svgDocument({ title, description }, top, lines);
}

function drawRow({ yLabel, series, hasOneScale, panels }: ChartRow, top: number, above: number): string[] {
  const gaps = (panels.length - 1) * margin.between;
  const panelWidth = (chartWidth - margin.left - margin.right - gaps) / panels.length;
  const most = Math.max(...panels.map(maxOf));
  const { lines } = drawLegend(yLabel, series, top, { hasMarks: true });
  for (const [index, panel] of panels.entries()) {
    const left = margin.left + index * (panelWidth + margin.between);
    const box = { left, top: top + margin.legend + above, width: panelWidth, height: panelHeight };
    if (panel.title !== undefined) lines.push(svgText(left, box.top - 9, panel.title, 'font-size="12"'));
    lines.push(...drawPanel(panel, box, hasOneScale ? most : maxOf(panel)));
  }
  return lines;
}

function maxOf({ values, ranges = [] }: ChartPanel): number {
  const highs = ranges.flat().map((range) => range?.high ?? 0);
  return Math.max(0, ...values.flat().filter(Number.isFinite), ...highs);
}

function drawPanel(
  { xLabel, places, values, ranges = [] }: ChartPanel,
  box: PlotArea,
  most: number,
): string[] {
  const step = axisTickInterval(most);
  // The axis is extended to leave room for the label above the highest point.
  const end = Math.max(1, Math.ceil((most * 1.12) / step)) * step;
  const bottom = box.top + box.height;
  const xOf = (place: number): number => box.left + (box.width * (place + 0.5)) / places.length;
  const yOf = (value: number): number => bottom - (box.height * value) / end;
  const lines: string[] = [];
  for (let tick = 0; tick <= Math.round(end / step); tick++) {
    lines.push(
      ...drawGridLine(box, roundCoordinate(yOf(tick * step)), formatNumber(tick * step), tick === 0),
    );
  }
  for (const [place, label] of places.entries()) {
    lines.push(svgText(xOf(place), bottom + 16, label, 'text-anchor="middle"'));
  }
  lines.push(svgText(box.left + box.width / 2, bottom + 34, xLabel, 'text-anchor="middle"'));
  for (const [index, all] of ranges.entries()) {
    for (const [place, range] of all.entries()) {
      if (range === undefined || range.low === range.high) continue;
      lines.push(drawSeriesRange(index, xOf(place), yOf(range.low), yOf(range.high)));
    }
  }
  for (const [index, all] of values.entries()) {
    const points = [...all.entries()].filter(([, value]) => Number.isFinite(value));
    lines.push(
      drawSeriesLine(
        index,
        points
          .map(([place, value]) => `${roundCoordinate(xOf(place))},${roundCoordinate(yOf(value))}`)
          .join(' '),
      ),
    );
    lines.push(...points.map(([place, value]) => drawSeriesMarker(index, xOf(place), yOf(value))));
  }
  for (const place of places.keys()) lines.push(...pointLabels(values, place, xOf(place), yOf));
  return lines;
}

/**
 * Draws the value labels at one x position. If points are so close that their labels would overlap, the
 * labels are stacked above the highest of those points, ordered by value and each in the colour of its line.
 */
function pointLabels(
  values: readonly (readonly number[])[],
  place: number,
  x: number,
  yOf: (value: number) => number,
): string[] {
  const points = values
    .map((all, index) => ({ value: all[place] ?? Number.NaN, index }))
    .filter(({ value }) => Number.isFinite(value));
  points.sort((one, other) => one.value - other.value);
  const stacks: Stack[] = [];
  for (const { value, index } of points) {
    const label = { written: formatNumber(value), index };
    const y = yOf(value);
    const last = stacks.at(-1);
    if (last === undefined || y < last.y - last.labels.length * labelHeight - 2 * labelGap) {
      stacks.push({ y, labels: [label] });
    } else {
      last.y = y;
      if (last.labels.at(-1)?.written !== label.written) last.labels.push(label);
    }
  }
  const halo = 'text-anchor="middle" paint-order="stroke" stroke="#ffffff" stroke-width="3"';
  return stacks.flatMap(({ y, labels }) =>
    labels.map((label, step) =>
      svgText(x, y - labelGap - step * labelHeight, label.written, halo, seriesStyleOf(label.index).color),
    ),
  );
}

interface Stack {
  /** The y position of the stack's highest point. */
  y: number;
  readonly labels: { readonly written: string; readonly index: number }[];
}
