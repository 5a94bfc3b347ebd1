import type { TelemetrySourceFilter } from '../filters/query-string.ts';
import { limits } from '../limits.ts';
import { idToHex } from '../log-search-hit.ts';
import { attributeTextOf, type JsonAttributes } from '../otlp/values.ts';
import { spanKinds } from '../records.ts';
import { lowestRecordIdAtTime, telemetryRecordIdLayout } from '../store/record-id.ts';
import type { SqliteRow, TelemetryFileReader, TelemetryFileSetReader } from './archive.ts';
import { failedRequestOf } from './failed-request.ts';
import type { PageCursor, PaginatedTimeRangeQuery } from './logs.ts';
import { sourceAndLevelSqlFilter } from './origins.ts';

export interface TraceQuery extends TelemetrySourceFilter, PaginatedTimeRangeQuery {
  /** A case-insensitive substring of a span's name. */
  readonly name: string;
  readonly durationMinMs: number;
  readonly durationMaxMs: number;
  /** Only spans that failed. */
  readonly onlyErrors: boolean;
  /**
   * Selects only traces in which an incoming request was served, not background calls that a service starts
   * itself.
   */
  readonly onlyServed: boolean;
  /** Only traces that failed as a whole: the client got no successful response, even after retries. */
  readonly onlyFailed: boolean;
}

export interface TracePage {
  readonly traces: readonly TraceSummary[];
  /** The span with which the next page begins; undefined when there are no more. */
  readonly next: PageCursor | undefined;
}

export interface TraceSummary {
  readonly traceId: string;
  readonly startMs: number;
  readonly durationMs: number;
  /** The service of the root span. Without one, that of the failed request, or of the earliest span. */
  readonly service: string;
  readonly name: string;
  readonly spans: number;
  readonly errors: number;
  /** The client's request failed. Another failed span may have been retried successfully. */
  readonly isFailed: boolean;
  readonly services: readonly string[];
}

export interface SpanSearchHit {
  readonly spanId: string;
  readonly parentId?: string | undefined;
  readonly service: string;
  readonly instance: string;
  readonly name: string;
  readonly kind: (typeof spanKinds)[number];
  /** The start time, with microsecond precision. */
  readonly startMs: number;
  readonly durationMs: number;
  readonly isError: boolean;
  readonly statusText?: string | undefined;
  readonly fields: JsonAttributes;
  readonly events?: unknown;
  readonly links?: unknown;
}

const servedKinds = [spanKinds.indexOf('server'), spanKinds.indexOf('consumer')];
const servedSql = `SELECT 1 FROM (SELECT kind FROM spans WHERE trace = ? LIMIT ${limits.spansPerTraceMax})
  WHERE kind IN (${servedKinds.join()}) LIMIT 1`;
const isError = `id % ${telemetryRecordIdLayout.marks} = 1`;

/**
 * Returns the latest traces with a span that matches every filter. A trace with several matching spans may
 * appear on more than one page.
 */
export function findTraces(archive: TelemetryFileSetReader, query: TraceQuery): TracePage {
  const found = new Set<string>();
  let next: PageCursor | undefined;
  for (const some of archive.query((slice) => tracesIn(slice, query))) {
    for (const [traceId, position] of some) {
      if (found.size < query.limit) found.add(traceId);
      else if (!found.has(traceId)) next ??= position;
    }
    if (next !== undefined) break;
  }
  // The order of the matching spans may differ from the order in which their traces began.
  const traces = [...found]
    .map((traceId) => summaryOf(traceId, spansOf(archive, Buffer.from(traceId, 'hex'), outline)))
    // A request's parent may be in another file.
    .filter(({ isFailed }) => isFailed || !query.onlyFailed)
    .toSorted((a, b) => b.startMs - a.startMs);
  return { traces, next };
}

/** Returns a trace's spans by start time, without duplicates. `traceId` has 32 hex digits. */
export function findTrace(archive: TelemetryFileSetReader, traceId: string): SpanSearchHit[] {
  return spansOf(archive, Buffer.from(traceId, 'hex'), '*');
}

function tracesIn(
  slice: TelemetryFileReader,
  query: TraceQuery,
): [traceId: string, position: PageCursor][] {
  const { after } = query;
  if (after !== undefined && slice.startMs > after.sliceMs) return [];
  const end = after?.sliceMs === slice.startMs ? after.id + 1 : Number.MAX_SAFE_INTEGER;
  const condition = sourceAndLevelSqlFilter(slice, query);
  if (condition === undefined) return [];
  const failed = query.onlyErrors || query.onlyFailed ? ` AND ${isError}` : '';
  // Attributes may be large, so they are read only if the query filters on them.
  const fields = query.fields.length === 0 ? `'{}' AS fields` : 'fields';
  const hints = query.fields.map(([, value]) => unescapedStartOf(value));
  const rows = slice.each(
    `SELECT id, trace, ${fields} FROM spans WHERE id >= ? AND id < ? ${condition('id')} ${failed}
       AND duration_us BETWEEN ? AND ? ${'AND instr(fields, ?) > 0 '.repeat(hints.length)}
       AND instr(lower(name), lower(?)) > 0 ORDER BY id DESC`,
    ...[
      lowestRecordIdAtTime(query.fromMs, slice.epochMs),
      Math.min(lowestRecordIdAtTime(query.toMs, slice.epochMs), end),
    ],
    ...[query.durationMinMs * 1_000, query.durationMaxMs * 1_000, ...hints, query.name],
  );
  const found = new Map<string, PageCursor>();
  // Each trace is checked once, however many spans it has.
  const excluded = new Set<string>();
  for (const { id: rowId, trace, fields: json } of rows) {
    if (!hasFields(String(json), query.fields)) continue;
    const id = trace as Uint8Array;
    const name = Buffer.from(id).toString('hex');
    if (found.has(name) || excluded.has(name)) continue;
    if (!isWantedTrace(slice, id, query)) {
      excluded.add(name);
      continue;
    }
    found.set(name, { sliceMs: slice.startMs, id: Number(rowId) });
    // One trace beyond the limit shows whether there is a next page.
    if (found.size >= query.limit + 1) break;
  }
  return [...found];
}

function isWantedTrace(slice: TelemetryFileReader, traceId: Uint8Array, query: TraceQuery): boolean {
  if (query.onlyServed && slice.all(servedSql, traceId).length === 0) return false;
  if (!query.onlyFailed) return true;

  const spans = slice.all(spansSql(outline), traceId).map((row) => spanOf(row, slice));
  return failedRequestOf(spans.toSorted((a, b) => a.startMs - b.startMs)) !== undefined;
}

/** This part of a value occurs in the stored JSON as it is, so SQLite can skip the spans that lack it. */
function unescapedStartOf(value: string): string {
  return value.split(/["\\\p{Cc}]/u, 1).join('');
}

function hasFields(json: string, wanted: TraceQuery['fields']): boolean {
  if (wanted.length === 0) return true;
  const fields = JSON.parse(json) as JsonAttributes;
  return wanted.every(
    ([name, value]) => Object.hasOwn(fields, name) && attributeTextOf(fields[name] ?? null) === value,
  );
}

/** The columns of a span, except those that may be large. */
const outline = `id, span, parent, name, kind, start_us, duration_us,
  '' AS status, '{}' AS fields, '{}' AS events`;

const spansSql = (columns: string): string =>
  `SELECT ${columns} FROM spans WHERE trace = ? LIMIT ${limits.spansPerTraceMax}`;

function spansOf(
  archive: TelemetryFileSetReader,
  traceId: Uint8Array,
  columns: '*' | typeof outline,
): SpanSearchHit[] {
  const spans = new Map<string, SpanSearchHit>();
  const sql = spansSql(columns);
  let chars = 0;
  const spansIn = (slice: TelemetryFileReader): SpanSearchHit[] => {
    const found: SpanSearchHit[] = [];
    for (const row of slice.each(sql, traceId)) {
      for (const text of [row.name, row.status, row.fields, row.events]) chars += String(text).length;
      if (chars > limits.traceCharsMax) break;
      found.push(spanOf(row, slice));
    }
    return found;
  };
  for (const some of archive.query(spansIn)) {
    for (const span of some) if (spans.size < limits.spansPerTraceMax) spans.set(span.spanId, span);
  }
  return [...spans.values()].toSorted((a, b) => a.startMs - b.startMs);
}

function spanOf(row: SqliteRow, slice: TelemetryFileReader): SpanSearchHit {
  const { service, instance, mark } = slice.originOf(Number(row.id));
  return {
    spanId: idToHex(row.span) ?? '',
    parentId: idToHex(row.parent),
    service,
    instance,
    name: String(row.name),
    kind: spanKinds[Number(row.kind)] ?? 'unset',
    startMs: Number(row.start_us) / 1_000,
    durationMs: Number(row.duration_us) / 1_000,
    isError: mark === 1,
    statusText: row.status === '' ? undefined : String(row.status),
    fields: JSON.parse(String(row.fields)),
    ...JSON.parse(String(row.events)),
  };
}

function summaryOf(traceId: string, spans: readonly SpanSearchHit[]): TraceSummary {
  const failed = failedRequestOf(spans);
  const root = failed ?? spans.find(({ parentId }) => parentId === undefined) ?? spans[0];
  const startMs = Math.min(...spans.map((span) => span.startMs));
  const endMs = Math.max(...spans.map((span) => span.startMs + span.durationMs));
  return {
    traceId,
    startMs,
    durationMs: endMs - startMs,
    service: root?.service ?? '',
    name: root?.name ?? '',
    spans: spans.length,
    errors: spans.filter((span) => span.isError).length,
    isFailed: failed !== undefined,
    services: [...new Set(spans.map(({ service }) => service))],
  };
}
