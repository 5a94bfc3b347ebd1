import path from 'node:path';
import { expect, it } from 'vitest';
import { mayMount, SmallDisk } from '../../../application/service/testing/index.ts';
import { countLogs } from '../query/log-counts.ts';
import { findLogs } from '../query/logs.ts';
import { encodeOtlpLogsRequest } from '../testing/messages.ts';
import { createTestLogQuery, TelemetryStoreUnderTest } from '../testing/store.ts';

const startMs = Date.UTC(2026, 1, 3, 12);
const hourMs = 3_600_000;
const text = 'x'.repeat(1_000);

it.runIf(mayMount)('drops the oldest slices on a full disk, and fails if that is not enough', () => {
  const disk = new SmallDisk(8);
  const store = new TelemetryStoreUnderTest({ folder: path.join(disk.folder, 'telemetry') });
  const take = (hour: number, count = 700): void => {
    const timeMs = startMs + hour * hourMs;
    const lines = Array.from({ length: count }, () => ({ timeMs, body: `${hour} ${text}` }));
    store.take('logs', encodeOtlpLogsRequest(lines), timeMs);
  };
  const latest = (): string | undefined =>
    findLogs(store.archive, createTestLogQuery({ limit: 1 })).records[0]?.body.split(' ')[0];
  try {
    for (let hour = 0; hour < 12; hour++) take(hour);
    expect(latest()).toBe('11');
    expect(store.events).toContainEqual({
      type: 'dropped',
      why: 'full-disk',
      startMs,
      endMs: startMs + hourMs,
    });

    // This request does not fit on the disk even after all old telemetry files are deleted.
    expect(() => take(12, 8_000)).toThrow('The collector cannot write to its disk');
    take(13);
    expect(latest()).toBe('13');
  } finally {
    store.remove();
    disk.remove();
  }
});

it.runIf(mayMount)('drops the oldest data when a single hour exceeds the disk', () => {
  const disk = new SmallDisk(16);
  const store = new TelemetryStoreUnderTest({ folder: path.join(disk.folder, 'telemetry') });
  try {
    for (let minute = 0; minute < 40; minute++) {
      const timeMs = startMs + minute * 60_000;
      const lines = Array.from({ length: 500 }, () => ({ timeMs, body: `${minute} ${text}` }));
      store.take('logs', encodeOtlpLogsRequest(lines), timeMs);
    }
    const why = store.events.map((event) => event.type === 'dropped' && event.why);
    expect(new Set(why)).toEqual(new Set(['full-disk']));
    expect(findLogs(store.archive, createTestLogQuery({ limit: 1 })).records[0]?.body).toMatch(/^39 /);
    // At least half of the disk is in use.
    expect(
      countLogs(store.archive, createTestLogQuery({ fromMs: startMs, toMs: startMs + hourMs })).total,
    ).toBeGreaterThan(5_000);
  } finally {
    store.remove();
    disk.remove();
  }
});
