import { limits } from './limits.ts';

/** Polls until the condition holds, and resolves to the elapsed milliseconds. Rejects on timeout. */
export async function until(
  holds: () => Promise<boolean>,
  what: string,
  withinMs: number = limits.waitMs,
): Promise<number> {
  const startedMs = performance.now();
  for (;;) {
    if (await holds()) return performance.now() - startedMs;
    if (performance.now() - startedMs > withinMs) throw new Error(`Not within ${withinMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, limits.pollMs));
  }
}
