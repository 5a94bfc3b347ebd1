import { afterEach, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { encodeOtlpTracesRequest, msToNanoseconds } from '../testing/messages.ts';
import { TelemetryStoreUnderTest } from '../testing/store.ts';
import { findTrace, findTraces } from './traces.ts';

const nowMs = Date.UTC(2026, 1, 3, 12);
const store = new TelemetryStoreUnderTest();
afterEach(() => store.remove());

const all = {
  ...{ fromMs: nowMs, toMs: nowMs + 1_000, limit: 20, services: [], instances: [], name: '', fields: [] },
  ...{ durationMinMs: 0, durationMaxMs: 1e9, onlyErrors: false, onlyServed: false, onlyFailed: false },
};

it('truncates a trace at the size limit, but counts all of its spans', () => {
  const traceId = Buffer.alloc(16, 7);
  const value = { value: { case: 'stringValue' as const, value: 'x'.repeat(250_000) } };
  const span = (id: number) => ({
    traceId,
    spanId: Buffer.from([1, 1, 1, 1, 1, 1, 1, id]),
    startTimeUnixNano: msToNanoseconds(nowMs + id),
    endTimeUnixNano: msToNanoseconds(nowMs + id),
    attributes: [{ key: 'large', value }],
  });
  const count = 150;
  for (let id = 0; id < count; id++) store.take('traces', encodeOtlpTracesRequest([span(id)]), nowMs);

  const spans = findTrace(store.archive, traceId.toString('hex'));
  expect(spans.length).toBe(Math.floor(limits.traceCharsMax / JSON.stringify(spans[0]?.fields).length));
  const [summary] = findTraces(store.archive, all).traces;
  expect(summary?.spans).toBe(count);
});

it('orders traces by start time, latest first, regardless of later spans', () => {
  const span = (trace: number, id: number, afterMs: number) => ({
    traceId: Buffer.alloc(16, trace),
    spanId: Buffer.alloc(8, id),
    startTimeUnixNano: msToNanoseconds(nowMs + afterMs),
    endTimeUnixNano: msToNanoseconds(nowMs + afterMs),
  });
  store.take('traces', encodeOtlpTracesRequest([span(1, 1, 0), span(2, 2, 100), span(1, 3, 500)]), nowMs);
  expect(findTraces(store.archive, all).traces.map(({ startMs }) => startMs - nowMs)).toEqual([100, 0]);
});

it('pages through traces of the same millisecond across slices', () => {
  const span = (trace: number) => ({
    traceId: Buffer.alloc(16, trace),
    spanId: Buffer.alloc(8, 1),
    startTimeUnixNano: msToNanoseconds(nowMs),
    endTimeUnixNano: msToNanoseconds(nowMs),
  });
  store.take('traces', encodeOtlpTracesRequest([1, 2, 3].map(span)), nowMs);
  store.take('traces', encodeOtlpTracesRequest([4, 5, 6].map(span)), nowMs + 2 * 3_600_000);
  const first = findTraces(store.archive, { ...all, limit: 2 });
  const second = findTraces(store.archive, { ...all, limit: 2, after: first.next });
  const third = findTraces(store.archive, { ...all, limit: 2, after: second.next });
  const ids = [first, second, third].flatMap((page) => page.traces.map(({ traceId }) => traceId[1]));
  expect([ids.join(''), third.next]).toEqual(['654321', undefined]);
});
