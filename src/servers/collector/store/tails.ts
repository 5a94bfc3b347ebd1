import { limits } from '../limits.ts';
import type { LogTest } from '../query/log-filter.ts';
import { type FoundLog, hex } from '../query/logs.ts';
import { type LogRecord, levels } from '../records.ts';
import type { TailBatch } from './thread.ts';

/** Returns the latest records that match a live tail's filter, in time order. */
export function tailBatchOf(logs: readonly LogRecord[], isMatch: LogTest): TailBatch {
  const matching = logs.filter(isMatch).toSorted((a, b) => a.timeMs - b.timeMs);
  const records = matching.slice(-limits.tailBurstMax).map(asFound);
  return { records, left: matching.length - records.length };
}

function asFound({ source, timeMs, level, body, traceId, spanId, fields }: LogRecord): FoundLog {
  const { service, instance } = source;
  return {
    timeMs,
    level: levels[level] ?? 'unset',
    service,
    instance,
    body,
    traceId: hex(traceId),
    spanId: hex(spanId),
    fields: JSON.parse(fields),
  };
}
