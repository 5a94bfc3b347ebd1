import { setTimeout } from 'node:timers/promises';
import { checkLog } from 'holdfast/checkers';
import type { RunningInstance } from 'holdfast/topology';
import { limits } from './limits.ts';
import { countOrders } from './replicas.ts';
import type { ToystoreLoadTestResults } from './results.ts';

interface Circumstances {
  readonly firstNumber: number;
  readonly isShared: boolean;
  readonly wasSoldOut: boolean;
}

/**
 * Checks the order log. An order that no client of the test made is a duplicate or another customer's, and
 * the log cannot tell which. It is excused only if other customers were declared, or are seen to keep buying.
 */
export async function judgeOrderLog(
  history: Parameters<typeof checkLog>[0],
  { firstNumber, isShared, wasSoldOut }: Circumstances,
  replicas: readonly RunningInstance[],
): Promise<Pick<ToystoreLoadTestResults, 'violation' | 'otherClients'>> {
  const verdict = checkLog(history, { firstNumber, isForeign: () => isShared });
  if (verdict.ok) return { violation: undefined };

  const { violation } = verdict;
  if (!checkLog(history, { firstNumber, isForeign: () => true }).ok) return { violation };

  const waitMs = wasSoldOut ? limits.restockWaitMs : limits.otherClientsWaitMs;
  const areSeen = await keepsGettingOrders(replicas, waitMs).catch(() => false);
  return areSeen ? { violation: undefined, otherClients: 'seen' } : { violation, otherClients: 'possible' };
}

/** One new order could be a late duplicate, so the count must rise twice while the test is idle. */
async function keepsGettingOrders(replicas: readonly RunningInstance[], waitMs: number): Promise<boolean> {
  const counts = new Set<number>();
  const endMs = performance.now() + waitMs;

  while (replicas.length > 0 && performance.now() < endMs) {
    counts.add(await countOrders(replicas));
    if (counts.size > 2) return true;
    await setTimeout(limits.pollMs);
  }
  return false;
}
