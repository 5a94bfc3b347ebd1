import { type ReactNode, useEffect, useState } from 'react';
import { limits } from './limits.ts';
import { useObservable } from './live/cell.ts';
import {
  type ConsoleSnapshot,
  chartStartTimeMs,
  displayedTimeMs,
  freezeLiveSnapshot,
  liveSnapshot,
  serviceMetricsBetween,
} from './live/past.ts';
import { consoleConnectionStatus } from './live/stream.ts';
import { formatAge, formatRate, formatTimeOfDay } from './parts/format.ts';
import { useElementSize } from './parts/size.ts';
import { sparklineAreaOf } from './parts/sparkline.ts';

const height = 36;
const stepMs = 1_000;

/**
 * The timeline on every screen: 15 minutes of requests, errors and events. Dragging it selects the time that
 * the whole page shows.
 */
export function TrafficTimeline({ children }: { readonly children: ReactNode }) {
  const live = useObservable(liveSnapshot);
  const atMs = useObservable(displayedTimeMs);
  const [box, { width }] = useElementSize<HTMLDivElement>();
  const toMs = live?.atMs ?? 0;
  const fromMs = chartStartTimeMs(toMs, limits.pastMs);
  const points = serviceMetricsBetween('*', fromMs, toMs);
  const top = Math.max(1, ...points.map(({ row }) => row?.perS ?? 0));
  const x = (ms: number): number => ((ms - fromMs) / (toMs - fromMs || 1)) * width;
  const y = (value: number): number => height - 2 - (value / top) * (height - 8);
  const marks = Object.values(live?.tables.marks ?? {}).filter((mark) => mark.atMs >= fromMs);
  const failures = points.filter(({ row }) => (row?.errorsPerS ?? 0) > 0);
  return (
    <section className="tide" aria-label="The last 15 minutes">
      <button
        type="button"
        onClick={() =>
          live && atMs === undefined ? freezeLiveSnapshot(live) : displayedTimeMs.set(undefined)
        }
        disabled={!live}
      >
        {atMs === undefined ? 'Freeze view' : 'Go live'}
      </button>
      <div ref={box} className="minutes">
        <svg width={width} height={height} aria-hidden="true">
          {points.length > 1 && <path className="water" d={sparklineAreaOf(points, x, y)} />}
          {failures.map((point) => (
            <path key={point.atMs} className="failure" d={`M${x(point.atMs).toFixed(1)} ${height}v-8`} />
          ))}
          {marks.map((mark) => (
            <path
              key={`${mark.atMs} ${mark.text}`}
              className="event"
              data-kind={mark.kind}
              d={`M${x(mark.atMs).toFixed(1)} 0v${height}`}
            />
          ))}
        </svg>
        <input
          type="range"
          aria-label="Selected time"
          aria-valuetext={atMs === undefined ? 'now' : formatTimeOfDay(atMs)}
          // The slider's range is a whole number of increments, so that its last position is the current
          // time.
          min={toMs - Math.floor((toMs - fromMs) / stepMs) * stepMs}
          max={toMs}
          step={stepMs}
          value={atMs ?? toMs}
          disabled={!live}
          onChange={({ target }) => {
            const wanted = Number(target.value);
            // The slider's last increment selects the live view, because the current time advances during a
            // drag.
            displayedTimeMs.set(wanted > toMs - stepMs ? undefined : wanted);
          }}
        />
      </div>
      {children}
      <p className="moment">
        {atMs === undefined ? <Age live={live} /> : <>as of {formatTimeOfDay(atMs)}</>}
      </p>
    </section>
  );
}

/** Shows the age of stale data, so that a stalled page does not look like an idle system. */
function Age({ live }: { readonly live: ConsoleSnapshot | undefined }) {
  const [nowMs, setNowMs] = useState(Date.now);
  const state = useObservable(consoleConnectionStatus);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  if (live === undefined) return <>connecting</>;
  const ageMs = nowMs - live.atMs;
  if (ageMs > limits.oldMs || state !== 'live') return <b>{formatAge(ageMs)} old</b>;
  return <>{formatRate(live.tables.services['*']?.perS)} requests/s</>;
}
