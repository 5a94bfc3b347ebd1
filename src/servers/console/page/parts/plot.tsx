import { type ReactNode, useEffect, useEffectEvent, useLayoutEffect, useState } from 'react';
import { createPortal } from 'react-dom';
import uPlot from 'uplot';
import { formatTimeOfDay } from './format.ts';
import { useElementSize } from './size.ts';

/** How a plot looks. It is read once. */
export interface PlotStyle {
  /** The series options, one entry for each list of values. */
  readonly series: readonly uPlot.Series[];
  readonly show: (value: number) => string;
  /** The smallest upper bound of the y-axis, so that small values look small. */
  readonly topMin: number;
  /** Called with the index of the time under the cursor, on any plot. Omit it to hide the cursor. */
  readonly onPoint?: (index: number | undefined) => void;
}

export interface PlotProps {
  readonly look: PlotStyle;
  /** Ascending, in milliseconds since the epoch. */
  readonly timesMs: readonly number[];
  /** A null value leaves a gap. */
  readonly values: readonly (readonly (number | null)[])[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly height: number;
  /** An overlay for the plot area. */
  readonly children?: ReactNode;
}

/** Values over time, drawn by uPlot. */
export function Plot({ look, timesMs, values, fromMs, toMs, height, children }: PlotProps) {
  const [box, { width }] = useElementSize<HTMLDivElement>();
  const [plot, setPlot] = useState<uPlot>();
  const create = useEffectEvent(() => new uPlot(optionsOf(look), undefined, box.current ?? undefined));
  useEffect(() => {
    const made = create();
    setPlot(made);
    // A canvas must be redrawn explicitly when the colour scheme changes.
    const ended = new AbortController();
    const redraw = (): void => made.redraw(false);
    darkScheme.addEventListener('change', redraw, { signal: ended.signal });
    document.fonts.addEventListener('loadingdone', redraw, { signal: ended.signal });
    return () => {
      ended.abort();
      made.destroy();
    };
  }, []);
  useLayoutEffect(() => plot?.setSize({ width, height }), [plot, width, height]);
  useLayoutEffect(() => {
    plot?.setData([timesMs, ...values] as uPlot.AlignedData, false);
    plot?.setScale('x', { min: fromMs, max: toMs });
  }, [plot, timesMs, values, fromMs, toMs]);
  return (
    <div className="plot" ref={box} style={{ height }} aria-hidden="true">
      {plot !== undefined && createPortal(children, plot.over)}
    </div>
  );
}

const darkScheme = matchMedia('(prefers-color-scheme: dark)');

/** Returns a function that reads a CSS colour at draw time. */
export const cssColourReader = (name: string) => (): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

function optionsOf({ series, show, topMin, onPoint }: PlotStyle): uPlot.Options {
  const axis = {
    stroke: cssColourReader('soft'),
    font: '12px "Commissioner Variable"',
    ticks: { show: false },
  };
  return {
    width: 0,
    height: 0,
    ms: 1,
    padding: [16, 24, 0, 0],
    legend: { show: false },
    cursor: {
      show: onPoint !== undefined,
      y: false,
      points: { show: false },
      drag: { x: false },
      // The page controls the time range, so uPlot's double-click reset is disabled.
      bind: { dblclick: () => null },
      sync: { key: 'time' },
    },
    hooks: { setCursor: [({ cursor }) => onPoint?.(cursor.idx ?? undefined)] },
    scales: { y: { range: (_, __, max) => [0, roundTop(Math.max(topMin, max))] } },
    series: [{}, ...series],
    axes: [
      {
        ...axis,
        size: 20,
        space: 90,
        grid: { show: false },
        values: (_, ticksMs) => {
          const withSeconds = ticksMs.some((ms) => ms % 60_000 !== 0);
          return ticksMs.map((ms) => formatTimeOfDay(ms, withSeconds));
        },
      },
      {
        ...axis,
        size: 52,
        space: 1,
        grid: { stroke: cssColourReader('line'), width: 1 },
        splits: (_, __, ground, top) => [ground, top / 2, top],
        values: (_, ticks) => ticks.map(show),
      },
    ],
  };
}

/**
 * Rounds the y-axis maximum up to 1, 2, 3, 4, 6, 8, 10, 20 and so on, so that the axis midpoint is a round
 * number too.
 */
function roundTop(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 3, 4, 6, 8].find((step) => step * power >= value) ?? 10);
}
