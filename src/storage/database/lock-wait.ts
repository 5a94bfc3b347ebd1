import { after, type Host } from '../../foundation/host/index.ts';
import { DatabaseUnavailable } from './errors.ts';
import { limits } from './limits.ts';
import type { WarnOnce } from './warnings.ts';

export interface LockWaitOptions {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly warn: WarnOnce;
}

/** Whether the error is PostgreSQL's `lock_not_available`, which it raises when `lock_timeout` expires. */
export const isLockTimeout = (error: unknown): boolean =>
  error instanceof DatabaseUnavailable && (error.cause as { code?: unknown })?.code === '55P03';

/**
 * A statement that waits for a lock blocks all statements queued behind it, and its snapshot blocks a
 * concurrent index build. So `attempt` gives up early, and is repeated after a pause.
 */
export async function retryWhileLocked<T>(
  { host, warn }: LockWaitOptions,
  subject: string,
  attempt: () => Promise<T>,
): Promise<T> {
  const endMs = host.clock.nowMs() + limits.migrationMsMax;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!isLockTimeout(error) || host.clock.nowMs() >= endMs) throw error;
    }

    warn(`${subject} is waiting for a lock, and keeps trying.`);
    await after(host.clock, limits.migrationPauseMs * (0.5 + host.random.u32() / 2 ** 32));
  }
}
