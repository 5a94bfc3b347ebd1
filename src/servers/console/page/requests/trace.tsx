import { useState } from 'react';
import { useDisplayedSnapshot } from '../live/past.ts';
import { LogList } from '../logs/log-list.tsx';
import { useLogLines } from '../logs/use-lines.ts';
import { formatDuration, formatTimeOfDay } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { telemetrySourceLabelOf } from '../parts/sender.ts';
import { useTrace } from './use-trace.ts';
import {
  curlCommandOf,
  describeInstanceChoice,
  describeSpanOutcome,
  type FoldedRow,
  foldRepeats,
  type TraceWaterfallRow,
  traceWaterfallOf,
} from './waterfall.ts';

/** Shows one trace with all its spans, attempts and log lines. */
export function TraceView({ traceId }: { readonly traceId: string }) {
  const { data, trouble, isGrowing } = useTrace(traceId);
  const instances = useDisplayedSnapshot()?.tables.instances ?? {};
  if (data === undefined) {
    return (
      <>
        <Heading title="Request">
          <Link to="/requests">All requests</Link>
        </Heading>
        <EmptyState title={trouble ?? 'Loading the trace.'} />
      </>
    );
  }
  const { rows, startMs, durationMs } = traceWaterfallOf(data.spans);
  const curl = curlCommandOf(data.spans, (instance) => instances[instance]?.port);
  return (
    <>
      <Heading title={rows[0]?.span.name ?? 'Request'}>
        <p className="scope">
          {formatDuration(durationMs)}, at {formatTimeOfDay(startMs)}
          <Link to="/requests">All requests</Link>
        </p>
        {curl !== undefined && <CopyButton text={curl} />}
      </Heading>
      {curl !== undefined && (
        <p className="scope">
          The curl command has no body, query or headers: a trace does not record them.
        </p>
      )}
      <Waterfall rows={rows} traceMs={durationMs} />
      <TraceLogs traceId={traceId} startMs={startMs} endMs={startMs + durationMs} isGrowing={isGrowing} />
    </>
  );
}

function Waterfall({
  rows,
  traceMs,
}: {
  readonly rows: readonly TraceWaterfallRow[];
  readonly traceMs: number;
}) {
  const [isUnfolded, setUnfolded] = useState(false);
  const folded = foldRepeats(rows);
  const shown = isUnfolded ? rows.map((row) => ({ ...row, repeatCount: 0 })) : folded;
  return (
    <>
      {folded.length < rows.length && (
        <p>
          <button type="button" onClick={() => setUnfolded(!isUnfolded)}>
            {isUnfolded ? 'Fold repeated attempts' : `Show all ${rows.length} spans`}
          </button>
        </p>
      )}
      <ol className="waterfall">
        {shown.map((row) => (
          <SpanRow key={row.span.spanId} {...row} traceMs={traceMs} />
        ))}
      </ol>
    </>
  );
}

/** The maximum indent in rem, which leaves space for the names of deep spans. */
const indentMax = 16;

function SpanRow({ span, depth, afterMs, repeatCount, traceMs }: FoldedRow & { readonly traceMs: number }) {
  const { name, isError, kind } = span;
  const stack = span.fields['exception.stacktrace'];
  const choice = describeInstanceChoice(span);
  const outcome = describeSpanOutcome(span);
  const left = (afterMs / traceMs) * 100;
  return (
    <li data-bad={isError || undefined} data-kind={kind}>
      <div className="what" style={{ paddingLeft: `${Math.min(depth, indentMax)}rem` }}>
        <b>{name}</b> <span className="where">{telemetrySourceLabelOf(span)}</span>
        {choice !== undefined && <small className="note">{choice}</small>}
        {outcome !== undefined && <small className={isError ? 'note wrong' : 'note'}>{outcome}</small>}
        {repeatCount > 0 && <small className="note">and {repeatCount} more times</small>}
      </div>
      <div className="when">
        <i style={{ left: `${left}%`, width: `max(2px, ${(span.durationMs / traceMs) * 100}%)` }} />
        <span className="took" data-side={left > 70 ? 'before' : undefined} style={{ left: `${left}%` }}>
          {formatDuration(span.durationMs)}
        </span>
      </div>
      {typeof stack === 'string' && <pre className="stack">{stack}</pre>}
    </li>
  );
}

interface TraceLogsProps {
  readonly traceId: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly isGrowing: boolean;
}

function TraceLogs({ traceId, startMs, endMs, isGrowing }: TraceLogsProps) {
  const filter = `trace=${traceId}`;
  const range = `${filter}&from=${Math.floor(startMs) - 1_000}&to=${Math.ceil(endMs) + 10_000}`;
  const { lines, trouble, isLoading } = useLogLines(filter, range, isGrowing);
  // Services export their lines once a second, so those of a new trace may still be on their way.
  const emptyText = trouble ?? (isLoading || isGrowing ? 'Loading the log lines.' : 'No log lines.');
  return (
    <section>
      <h2>Logs of this trace</h2>
      {lines.length === 0 && <p className="scope">{emptyText}</p>}
      <LogList lines={lines.toReversed()} />
    </section>
  );
}

function CopyButton({ text }: { readonly text: string }) {
  const [isDone, setDone] = useState(false);
  return (
    <button
      type="button"
      title={text}
      onClick={() => navigator.clipboard.writeText(text).then(() => setDone(true))}
    >
      {isDone ? 'Copied' : 'Copy as curl'}
    </button>
  );
}
