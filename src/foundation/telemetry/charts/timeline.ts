import { axisTickInterval, formatNumber } from './scale.ts';
import { drawLegend, drawSeriesLine } from './series.ts';
import {
  chartColors,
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
 * A chart of measurements over time, with event markers. The y axis is logarithmic, because typical and rare
 * values differ a thousandfold.
 */
export interface Timeline extends SvgDescription {
  /** The label of the y axis, with its unit. */
  readonly yLabel: string;
  readonly durationS: number;
  readonly series: readonly TimelineSeries[];
  /** There may be at most two kinds of events. */
  readonly events: readonly TimelineEvents[];
  /** Phases with different workloads. Each begins where the previous one ends. */
  readonly sections: readonly TimelineSection[];
}

export interface TimelineSeries {
  readonly name: string;
  /** The points are in time order, and their values are above 0. */
  readonly points: readonly { readonly atS: number; readonly value: number }[];
}

/** @internal */
export interface TimelineEvents {
  readonly name: string;
  readonly atS: readonly number[];
}

/** @internal */
export interface TimelineSection {
  readonly startS: number;
  /** The label's lines, from top to bottom. */
  readonly label: readonly string[];
}

const box: PlotArea = {
  left: chartMarginLeft,
  top: 112,
  width: chartWidth - chartMarginLeft - 22,
  height: 190,
};
const bottom = box.top + box.height;
const legendTop = 44;
const eventColors = ['#c62828', '#8a8f94'] as const;
const characterWidth = 6.2;
const labelHeight = 13;
/** A line is interrupted at a gap that exceeds both this fraction of the total duration and `gapSteps`. */
const gapShare = 1 / 60;
/** The shortest gap that interrupts a line, as a multiple of the median interval between points. */
const gapSteps = 1.5;

export function drawTimeline(timeline: Timeline): string {
  const { yLabel, durationS, series, events, sections } = timeline;
  const xOf = (atS: number): number => box.left + (box.width * atS) / durationS;
  const names = series.map(({ name }) => name);
  const { lines, right } = drawLegend(yLabel, names, legendTop, { hasMarks: false });
  const powers = powersOf(series);
  const yOf = (value: number): number =>
    bottom - (box.height * (Math.log10(value) - powers.low)) / (powers.high - powers.low);
  return svgDocument(timeline, bottom + 50, [
    ...lines,
    ...eventLegend(events, right),
    ...valueAxis(powers, yOf),
    ...timeAxis(durationS, xOf),
    ...sections.flatMap((section, index) => {
      const end = sections[index + 1]?.startS ?? durationS;
      return drawSection(section, xOf(section.startS), xOf(end));
    }),
    ...events.flatMap(({ atS }, index) => atS.map((each) => drawEvent(index, xOf(each)))),
    ...series.flatMap(({ points }, index) =>
      unbroken(points, Math.max(durationS * gapShare, stepOf(points) * gapSteps)).map((each) => {
        const places = each.map(
          ({ atS, value }) => `${roundCoordinate(xOf(atS))},${roundCoordinate(yOf(value))}`,
        );
        // One point alone is drawn as a dot.
        return drawSeriesLine(index, (places.length === 1 ? [...places, ...places] : places).join(' '));
      }),
    ),
  ]);
}

type Points = TimelineSeries['points'];

/** The median interval between points. */
function stepOf(points: Points): number {
  const steps = points.slice(1).map(({ atS }, index) => atS - (points[index]?.atS ?? 0));
  return steps.toSorted((a, b) => a - b)[Math.floor((steps.length - 1) / 2)] ?? 0;
}

function unbroken(points: Points, gapS: number): readonly Points[] {
  const runs: Points[number][][] = [];
  let lastS = Number.NEGATIVE_INFINITY;
  for (const point of points) {
    if (point.atS - lastS > gapS) runs.push([]);
    runs.at(-1)?.push(point);
    lastS = point.atS;
  }
  return runs;
}

interface Powers {
  readonly low: number;
  readonly high: number;
}

/** The powers of ten between which all values lie. */
function powersOf(series: readonly TimelineSeries[]): Powers {
  let least = Number.POSITIVE_INFINITY;
  let most = 0;
  for (const { points } of series) {
    for (const { value } of points) {
      least = Math.min(least, value);
      most = Math.max(most, value);
    }
  }
  if (most === 0) return { low: 0, high: 1 };
  const low = Math.floor(Math.log10(least));
  return { low, high: Math.max(low + 1, Math.ceil(Math.log10(most))) };
}

function valueAxis({ low, high }: Powers, yOf: (value: number) => number): string[] {
  const lines: string[] = [];
  for (let power = low; power <= high; power++) {
    lines.push(
      ...drawGridLine(box, roundCoordinate(yOf(10 ** power)), formatNumber(10 ** power), power === low),
    );
  }
  return lines;
}

function timeAxis(durationS: number, xOf: (atS: number) => number): string[] {
  const step = axisTickInterval(durationS / 2);
  const lines = [svgText(box.left + box.width / 2, bottom + 34, 'seconds', 'text-anchor="middle"')];
  for (let tick = 0; tick * step <= durationS * (1 + 1e-9); tick++) {
    lines.push(svgText(xOf(tick * step), bottom + 16, formatNumber(tick * step), 'text-anchor="middle"'));
  }
  return lines;
}

/** Draws a section's boundary, and its label if there is room. */
function drawSection({ label }: TimelineSection, left: number, right: number): string[] {
  const top = box.top - 9 - (label.length - 1) * labelHeight;
  const hasRoom = Math.max(...label.map((each) => each.length)) * characterWidth < right - left - 4;
  return [
    `<path d="M${roundCoordinate(left)} ${top - 9}V${bottom}" stroke="${chartColors.grid}"/>`,
    ...(hasRoom ? label.map((each, index) => svgText(left + 4, top + index * labelHeight, each)) : []),
  ];
}

function drawEvent(kind: number, x: number): string {
  const color = eventColors[kind % eventColors.length];
  const left = roundCoordinate(x);
  const height = box.height;
  return (
    `<path d="M${left} ${box.top}v${height}" stroke="${color}" stroke-dasharray="3 3"/>` +
    `<path d="M${roundCoordinate(left - 4)} ${box.top - 5}h8l-4 7z" fill="${color}"/>`
  );
}

function eventLegend(events: readonly TimelineEvents[], start: number): string[] {
  let left = start;
  return events.flatMap(({ name }, kind) => {
    const color = eventColors[kind % eventColors.length];
    const place = `M${roundCoordinate(left)} ${legendTop + 5}`;
    const lines = [
      `<path d="${place}h8l-4 7z" fill="${color}"/>`,
      svgText(left + 14, legendTop + 12, name),
    ];
    left += 38 + name.length * characterWidth;
    return lines;
  });
}
