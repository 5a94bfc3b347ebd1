import { getHeapStatistics } from 'node:v8';
import { limits } from './limits.ts';

export const bytesPerMiB = 1024 * 1024;

/** The default quota: a share of the heap's limit, or of the container's if that is lower. */
export function defaultQuotaBytes(): number {
  const containerBytes = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  const limitBytes = Math.min(getHeapStatistics().heap_size_limit, oldSpaceLimitBytes(), containerBytes);
  return Math.floor(limitBytes * limits.quotaShare);
}

/** V8 reports only a limit that includes the young generation, which can be most of a small heap. */
function oldSpaceLimitBytes(): number {
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const lastGiven = [...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1);
  return Number(lastGiven?.[1]) * bytesPerMiB || Number.POSITIVE_INFINITY;
}
