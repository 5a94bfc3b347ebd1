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

const server = 2;
const client = 3;
const spanOf = (id, parent, kind, code, name = 'GET /talks') => ({
  traceId: Buffer.alloc(16, 1),
  spanId: Buffer.alloc(8, id),
  parentSpanId: parent ? Buffer.alloc(8, parent) : Buffer.alloc(0),
  startTimeUnixNano: msToNanoseconds(nowMs + id),
  endTimeUnixNano: msToNanoseconds(nowMs + id),
  ...{ name, kind, status: { code } },
});
const ok = 0;
const failed = 2;

it.each([
  ['a request without a parent', [spanOf(1, 0, server, failed)], true],
  ['a request whose client exports no spans', [spanOf(1, 9, server, failed)], true],
  ['one of two requests', [spanOf(1, 9, server, failed), spanOf(2, 9, server, ok, 'GET /rooms')], true],
  ['a request that was repeated', [spanOf(1, 8, server, failed), spanOf(2, 9, server, ok)], false],
  ['a step of a request in flight', [spanOf(1, 9, client, failed), spanOf(2, 1, server, failed)], false],
  ['a step whose caller is missing', [spanOf(1, 0, server, ok), spanOf(2, 9, server, failed, 'a')], false],
])('the failure of %s decides whether its trace is listed as failed', (_what, spans, isListed) => {
  store.take('traces', encodeOtlpTracesRequest(spans), nowMs);
  expect(findTraces(store.archive, { ...all, onlyFailed: true }).traces).toHaveLength(Number(isListed));
});

it('does not list a failed step whose successful request is in a later file', () => {
  store.take('traces', encodeOtlpTracesRequest([spanOf(2, 1, server, failed)]), nowMs);
  store.take('traces', encodeOtlpTracesRequest([spanOf(1, 9, server, ok)]), nowMs + 2 * 3_600_000);
  expect(findTraces(store.archive, { ...all, onlyFailed: true }).traces).toEqual([]);
});

it.each([
  ['stringValue', 'say "größe"\n\\', 'say "größe"\n\\'],
  ['stringValue', '', ''],
  ['intValue', 42n, '42'],
  ['arrayValue', { values: [{ value: { case: 'stringValue', value: 'a' } }] }, '["a"]'],
])('finds a span by a field that is a %s', (kind, value, text) => {
  const attributes = [{ key: 'note', value: { value: { case: kind, value } } }];
  store.take('traces', encodeOtlpTracesRequest([{ ...spanOf(1, 0, server, ok), attributes }]), nowMs);

  const count = (wanted) => findTraces(store.archive, { ...all, fields: [['note', wanted]] }).traces.length;
  expect([count(text), count(`${text}x`)]).toEqual([1, 0]);
});
