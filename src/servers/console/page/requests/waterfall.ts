import type { SpanSearchHit } from '../../../collector/query/traces.ts';

/** A row of the waterfall: a span below its parent, ordered by start time. */
export interface TraceWaterfallRow {
  readonly span: SpanSearchHit;
  readonly depth: number;
  /** The offset from the start of the trace. */
  readonly afterMs: number;
}

export interface TraceWaterfall {
  readonly rows: readonly TraceWaterfallRow[];
  readonly startMs: number;
  readonly durationMs: number;
}

/** Spans with a missing parent are placed at the top level, as is one span of each parent cycle. */
export function traceWaterfallOf(spans: readonly SpanSearchHit[]): TraceWaterfall {
  const startMs = Math.min(...spans.map((span) => span.startMs));
  const endMs = Math.max(...spans.map((span) => span.startMs + span.durationMs));
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const isTop = ({ parentId }: SpanSearchHit): boolean => parentId === undefined || !ids.has(parentId);
  const children = Map.groupBy(spans, ({ parentId }) => parentId);
  const placed = new Map<SpanSearchHit, TraceWaterfallRow>();
  for (const top of [...spans.filter(isTop), ...spans]) {
    // The traversal is iterative, because a trace may be thousands of spans deep.
    const waiting = [{ span: top, depth: 0 }];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const { span, depth } = next;
      if (placed.has(span)) continue;
      placed.set(span, { span, depth, afterMs: span.startMs - startMs });
      const below = children.get(span.spanId) ?? [];
      waiting.push(...below.map((child) => ({ span: child, depth: depth + 1 })).reverse());
    }
  }
  return { rows: [...placed.values()], startMs, durationMs: Math.max(0.001, endMs - startMs) };
}

export interface FoldedRow extends TraceWaterfallRow {
  /** How many later spans with the same parent, name and failure this row stands for. */
  readonly repeatCount: number;
}

/** Fewer equal failures than this are all shown. */
const foldedFailuresMin = 4;

/** Keeps the first of many equal failures, and leaves out the others with the spans below them. */
export function foldRepeats(rows: readonly TraceWaterfallRow[]): FoldedRow[] {
  const failures = Map.groupBy(
    rows.filter(({ span }) => hasFailed(span)),
    ({ span }) =>
      JSON.stringify([
        span.parentId,
        span.name,
        span.fields['holdfast.instance'],
        describeSpanOutcome(span),
      ]),
  );
  const repeated = [...failures.values()].filter((alike) => alike.length >= foldedFailuresMin);
  const repeatCounts = new Map(repeated.map((alike) => [alike[0], alike.length - 1]));
  const repeats = new Set(repeated.flatMap((alike) => alike.slice(1)));

  const shown: FoldedRow[] = [];
  let foldedDepth = Number.POSITIVE_INFINITY;
  for (const row of rows) {
    if (row.depth > foldedDepth) continue;
    foldedDepth = repeats.has(row) ? row.depth : Number.POSITIVE_INFINITY;
    if (!repeats.has(row)) shown.push({ ...row, repeatCount: repeatCounts.get(row) ?? 0 });
  }
  return shown;
}

const hasFailed = ({ isError, fields }: SpanSearchHit): boolean =>
  isError || Number(fields['http.response.status_code']) >= 400;

/** Describes how an attempt's instance was chosen: `attempt 2, to echo-a-1, chosen by p2c, skipped ...`. */
export function describeInstanceChoice({ fields }: SpanSearchHit): string | undefined {
  const instance = fields['holdfast.instance'];
  if (instance === undefined) return undefined;
  const attempt = Number(fields['holdfast.attempt'] ?? 1);
  const passed = fields['holdfast.passed_over'];
  return [
    ...(attempt > 1 ? [`attempt ${attempt}`] : []),
    `to ${instance}`,
    ...(fields['holdfast.chosen_by'] === undefined ? [] : [`chosen by ${fields['holdfast.chosen_by']}`]),
    ...(passed === undefined ? [] : [`skipped ${passed}`]),
  ].join(', ');
}

/** Describes a span's status and error: `HTTP 503: No instance of echo-a is ready.` */
export function describeSpanOutcome({ fields, isError, statusText }: SpanSearchHit): string | undefined {
  const httpStatus = fields['http.response.status_code'];
  const status = httpStatus === undefined ? fields['rpc.response.status_code'] : `HTTP ${httpStatus}`;
  const message = statusText || fields['exception.message'];

  const parts = [status, message].filter(Boolean);
  if (parts.length > 0) return parts.join(': ');
  return isError ? String(fields['error.type'] ?? 'failed') : undefined;
}

/**
 * Builds a curl command that repeats the request, without body and query, which traces do not record. Its
 * parts are untrusted input, because any sender of traces controls them and the user pastes the command into
 * a shell.
 */
export function curlCommandOf(
  spans: readonly SpanSearchHit[],
  portOf: (instance: string) => number | undefined,
): string | undefined {
  const first = spans.find((span) => span.kind === 'server' && span.fields['url.path'] !== undefined);
  const port = first && portOf(first.instance);
  if (first === undefined || port === undefined) return undefined;
  const { fields } = first;
  const method = String(fields['http.request.method'] ?? 'GET');
  if (!/^[A-Z]+$/.test(method)) return undefined;
  const url = new URL(`http://localhost:${port}`);
  url.pathname = String(fields['url.path']);
  return `curl ${method === 'GET' ? '' : `-X ${method} `}'${url.href.replaceAll("'", '%27')}'`;
}
