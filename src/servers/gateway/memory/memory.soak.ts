import { expect, it } from 'vitest';
import type { MemoryUsage } from './testing/gateway-memory.ts';
import { measureIdleWebSocketMemory } from './testing/idle-websockets.ts';
import { measureSlowHeaderMemory } from './testing/slow-headers.ts';
import { measureSlowReaderMemory } from './testing/slow-readers.ts';
import { measureSlowUploadMemory } from './testing/slow-upload.ts';

const mebibyte = 1024 * 1024;
const timeoutMs = 5 * 60_000;

it.each<[what: string, growthMibMax: number, load: () => Promise<MemoryUsage>]>([
  [
    '200 slow readers of 50 MB each',
    100,
    () => measureSlowReaderMemory({ clients: 200, answerBytes: 50 * mebibyte, parts: 100 }),
  ],
  ['8,000 idle WebSockets', 400, () => measureIdleWebSocketMemory(8_000)],
  ['1,000 headers that never end', 100, () => measureSlowHeaderMemory(1_000)],
  [
    'an upload of 2 GB to a slow upstream',
    100,
    () => measureSlowUploadMemory({ bodyBytes: 2_000_000_000, bytesPerS: 100_000_000 }),
  ],
])(
  '%s: the gateway grows by less than %i MiB',
  async (what, growthMibMax, load) => {
    const { before, during } = await load();
    console.log(`${what}: ${before} MiB before, at most ${during} MiB`);
    expect(during - before).toBeLessThan(growthMibMax);
  },
  timeoutMs,
);
