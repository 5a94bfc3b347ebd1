import { useMemo, useState } from 'react';
import type uPlot from 'uplot';
import type { ChartAnnotation } from '../../wire.ts';
import { formatTimeOfDay } from './format.ts';
import { cssColourReader, Plot, type PlotProps, type PlotStyle } from './plot.tsx';

interface Series {
  readonly name: string;
  readonly tone: keyof typeof lines;
  readonly values: readonly (number | null)[];
}

interface ChartProps
  extends Pick<PlotProps, 'timesMs' | 'fromMs' | 'toMs'>,
    Pick<PlotStyle, 'show' | 'topMin'> {
  readonly title: string;
  readonly series: readonly Series[];
  readonly marks: readonly ChartAnnotation[];
  readonly height?: number;
  /** Shows the maximum value in the legend. It is announced to screen readers regardless of this setting. */
  readonly showsPeak?: boolean;
}

const line = { width: 1.5, points: { show: false } };
const lines = {
  data: { ...line, stroke: cssColourReader('depth'), fill: cssColourReader('shoal') },
  second: { ...line, stroke: cssColourReader('second') },
  bad: { ...line, stroke: cssColourReader('bad') },
} satisfies Record<string, uPlot.Series>;

/** A time series chart with event annotations. All charts share the cursor and show its values. */
export function Chart(props: ChartProps) {
  const { title, timesMs, series, marks, fromMs, toMs, show, topMin, height = 150, showsPeak } = props;
  const [pointed, onPoint] = useState<number>();
  const drawn = useMemo(() => series.map(drawnOf), [series]);
  const at = pointed ?? timesMs.length - 1;
  const look = { series: series.map(({ tone }) => lines[tone]), show, topMin, onPoint };
  return (
    <figure className="chart" aria-label={title}>
      <figcaption>
        <h2>{title}</h2>
        {series.map(({ name, tone, values }) => (
          <span key={name} className="key" data-tone={tone}>
            {name} <b>{values[at] == null ? '–' : show(values[at])}</b>
            <span className={showsPeak ? undefined : 'unseen'}>
              , max {show(Math.max(0, ...values.map(Number)))}
            </span>
          </span>
        ))}
        {pointed !== undefined && <time>{formatTimeOfDay(timesMs[pointed] ?? 0)}</time>}
      </figcaption>
      <Plot look={look} timesMs={timesMs} values={drawn} fromMs={fromMs} toMs={toMs} height={height}>
        <Marks marks={marks} fromMs={fromMs} toMs={toMs} />
      </Plot>
    </figure>
  );
}

/** Omits an error series that is all zero, which would only cover the axis. */
const drawnOf = ({ tone, values }: Series): Series['values'] =>
  tone !== 'bad' || values.some(Boolean) ? values : values.map(() => null);

/** Draws the annotations. Each label may extend up to the next annotation. */
function Marks({ marks, fromMs, toMs }: Pick<ChartProps, 'marks' | 'fromMs' | 'toMs'>) {
  const within = marks.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  const share = (ms: number): string => `${(100 * ms) / (toMs - fromMs)}%`;
  return within.map(({ atMs, kind, text }, index) => (
    <div
      key={`${atMs} ${text}`}
      className="mark"
      data-kind={kind}
      style={{ left: share(atMs - fromMs), width: share((within[index + 1]?.atMs ?? toMs) - atMs) }}
    >
      <span title={text}>{text}</span>
    </div>
  ));
}
