import uPlot from 'uplot';
import type { LogCounts } from '../../../collector/query/log-counts.ts';
import type { LogLevelName } from '../../../collector/records.ts';
import { formatCount } from '../parts/format.ts';
import { cssColourReader, Plot } from '../parts/plot.tsx';

/**
 * Each layer is drawn over the previous one. The most severe level is at the bottom, where even a small count
 * is visible.
 */
const layers: readonly (readonly [colour: string, levels: readonly LogLevelName[]])[] = [
  ['shoal', ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'unset']],
  ['poor', ['fatal', 'error', 'warn']],
  ['bad', ['fatal', 'error']],
];

const bars = {
  paths: uPlot.paths.bars?.({ align: 1, size: [1], gap: 1 }),
  width: 0,
  points: { show: false },
};
const look = {
  series: layers.map(([name]) => ({ ...bars, fill: cssColourReader(name) }) as uPlot.Series),
  show: formatCount,
  topMin: 4,
};

/** Shows the log volume over time, by level. */
export function LogHistogram({ counts }: { readonly counts: LogCounts }) {
  const { timesMs, stepMs, histogram, total } = counts;
  const values = layers.map(([, levels]) =>
    timesMs.map((_, index) => levels.reduce((sum, level) => sum + (histogram[level]?.[index] ?? 0), 0)),
  );
  const [fromMs = 0] = timesMs;
  const toMs = fromMs + timesMs.length * stepMs;
  return (
    <figure aria-label={`${total} lines over time`}>
      <Plot look={look} timesMs={timesMs} values={values} fromMs={fromMs} toMs={toMs} height={92} />
    </figure>
  );
}
