import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { countLogs } from '../query/log-counts.ts';
import { findLogs } from '../query/logs.ts';
import type { TelemetryBatch } from '../records.ts';
import { TelemetryRejectionCounts } from '../refusals.ts';
import { encodeOtlpLogsRequest, encodeOtlpMetricsRequest, msToNanoseconds } from '../testing/messages.ts';
import { createTestLogQuery, TelemetryStoreUnderTest } from '../testing/store.ts';
import { listTelemetryFileStartTimes, telemetryFilePathOf, telemetryFileSizeBytes } from './folder.ts';

const nowMs = Date.UTC(2026, 1, 3, 12);
const hourMs = 3_600_000;
let store: TelemetryStoreUnderTest;

function begin(
  options?: ConstructorParameters<typeof TelemetryStoreUnderTest>[0],
): TelemetryStoreUnderTest {
  store = new TelemetryStoreUnderTest(options);
  return store;
}

afterEach(() => store.remove());

function bodies(limit = 100): string[] {
  return findLogs(store.archive, createTestLogQuery({ limit })).records.map(({ body }) => body);
}

it('writes one file per hour, and drops files beyond the retention period', () => {
  begin({ ageMaxMs: 2 * hourMs });
  for (let hour = 0; hour < 5; hour++) {
    const timeMs = nowMs + hour * hourMs;
    store.take('logs', encodeOtlpLogsRequest([{ timeMs, body: `hour ${hour}` }]), timeMs);
  }
  expect(bodies()).toEqual(['hour 4', 'hour 3', 'hour 2', 'hour 1']);
  expect(store.events).toEqual([{ type: 'dropped', why: 'age', startMs: nowMs, endMs: nowMs + hourMs }]);
});

it('continues the current file after a restart', () => {
  begin();
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'first' }]), nowMs);
  store.stop();
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'second' }]), nowMs + 1_000);
  expect(listTelemetryFileStartTimes(store.folder)).toEqual([nowMs]);
  expect(bodies()).toEqual(['second', 'first']);
});

it('stays within the disk budget by dropping the oldest files', () => {
  const bytesMax = 6 * 1024 * 1024;
  begin({ bytesMax, headroomBytes: bytesMax / 4 });
  const text = 'x'.repeat(1_000);
  for (let round = 0; round < 40; round++) {
    const lines = Array.from({ length: 200 }, (_, index) => ({
      timeMs: nowMs + round,
      body: `${round} ${index} ${text}`,
    }));
    store.take('logs', encodeOtlpLogsRequest(lines), nowMs + round);
    const bytes = listTelemetryFileStartTimes(store.folder).reduce(
      (sum, each) => sum + telemetryFileSizeBytes(store.folder, each),
      0,
    );
    expect(bytes).toBeLessThanOrEqual(bytesMax);
  }
  expect(store.events.length).toBeGreaterThan(0);
  expect(new Set(store.events.map((event) => event.type === 'dropped' && event.why))).toEqual(
    new Set(['budget']),
  );
  expect(bodies(1)[0]).toMatch(/^39 199 /);
});

it('waits for a briefly locked file, as during crash recovery', async () => {
  begin();
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'there' }]), nowMs);
  store.stop();
  const holder = new Worker(
    `const { parentPort, workerData } = require('node:worker_threads');
     const database = new (require('node:sqlite').DatabaseSync)(workerData);
     database.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN IMMEDIATE; DELETE FROM spans; COMMIT');
     parentPort.postMessage('locked');
     // The lock is released by a timer, because the querying thread blocks and cannot signal.
     setTimeout(() => database.close(), 300);`,
    { eval: true, workerData: telemetryFilePathOf(store.folder, nowMs) },
  );
  await once(holder, 'message');
  expect(bodies()).toEqual(['there']);
});

it('skips a corrupt file and starts a new one', () => {
  begin();
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'lost' }]), nowMs);
  store.stop();
  writeFileSync(path.join(store.folder, `${nowMs}.sqlite`), 'x'.repeat(8_192));
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'kept' }]), nowMs);
  expect(store.events).toMatchObject([{ type: 'damaged', startMs: nowMs }]);
  expect(bodies()).toEqual(['kept']);
  expect(store.damaged).toEqual([nowMs]);
});

it('starts a new file when the clock is set back', () => {
  begin();
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'later' }]), nowMs);
  const earlierMs = nowMs - 40 * hourMs;
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: earlierMs, body: 'earlier' }]), earlierMs);
  expect(bodies()).toEqual(['later', 'earlier']);
});

it('keeps the order of more records than one millisecond has ids for', () => {
  begin();
  const lines = Array.from({ length: 2_500 }, (_, index) => ({ timeMs: nowMs, body: `number ${index}` }));
  store.take('logs', encodeOtlpLogsRequest(lines), nowMs);
  store.take('logs', encodeOtlpLogsRequest([{ timeMs: nowMs, body: 'the last' }]), nowMs);
  expect(bodies(1_000).slice(0, 3)).toEqual(['the last', 'number 2499', 'number 2498']);
  expect(countLogs(store.archive, createTestLogQuery({ fromMs: nowMs, toMs: nowMs + 1 })).total).toBe(
    2_501,
  );
});

it('rejects an oversized metric name or resource, and truncates a service name', () => {
  begin();
  const long = 'x'.repeat(limits.recordCharsMax);
  const refusal = 'Not stored: 1 over 262144 characters.';
  const value = { case: 'asInt' as const, value: 1n };
  const gauge = { dataPoints: [{ timeUnixNano: msToNanoseconds(nowMs), value }] };
  const metric = { name: long, data: { case: 'gauge', value: gauge } } as const;
  expect(store.take('metrics', encodeOtlpMetricsRequest([metric]), nowMs)).toBe(refusal);
  const line = { timeMs: nowMs, body: 'a line' };
  expect(store.take('logs', encodeOtlpLogsRequest([line], { 'host.name': long }), nowMs)).toBe(refusal);
  expect(store.take('logs', encodeOtlpLogsRequest([line], { 'service.name': long }), nowMs)).toBe('');
  const [found] = findLogs(store.archive, createTestLogQuery()).records;
  expect(found?.service).toHaveLength(limits.nameCharsMax);
});

it('rejects records beyond the source limit of a file, and stores the rest', () => {
  begin();
  const from = (id: number): TelemetryBatch => {
    const source = { service: 'shop', instance: `shop-${id}`, resource: '{}' };
    const record = {
      timeMs: nowMs,
      level: 3,
      traceId: null,
      spanId: null,
      body: '',
      fields: '{}',
      words: '',
    };
    return {
      logs: [{ ...record, source }],
      spans: [],
      points: [],
      refused: new TelemetryRejectionCounts(),
    };
  };
  const refused = () =>
    store.write(
      Array.from({ length: limits.sourcesMax + 1 }, (_, id) => from(id)),
      nowMs,
    );
  expect(refused().map(({ total }) => total)).toEqual([...new Array(limits.sourcesMax).fill(0), 1]);
  // The limit also holds after a restart, when the known sources must be read from the file.
  store.stop();
  expect(store.write([from(limits.sourcesMax)], nowMs)[0]?.message).toBe(
    'Not stored: 1 from more than 4095 instances within 5 minutes.',
  );
  expect(store.write([from(0)], nowMs)[0]?.message).toBe('');
  // The full file is rotated early, so that one sender of random names cannot block new sources for an hour.
  const laterMs = nowMs + limits.crowdedSliceMs;
  expect(store.write([from(limits.sourcesMax)], laterMs)[0]?.message).toBe('');
  expect(listTelemetryFileStartTimes(store.folder)).toEqual([nowMs, laterMs]);
});
