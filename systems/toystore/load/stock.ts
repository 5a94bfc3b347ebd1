import { setTimeout } from 'node:timers/promises';
import type { LogEntry } from 'holdfast/checkers';
import { keyHeaders } from 'holdfast/service';
import { describeError } from 'holdfast/std';
import type { Check, CommandContext, RunningInstance } from 'holdfast/topology';
import { request } from 'undici';
import { limits } from './limits.ts';
import { countOrders, fetchFinalOrderLogs } from './replicas.ts';

/** Checks that the stock taken from the catalog equals the orders, if the two can be compared. */
export async function checkStockMatchesOrders(
  context: CommandContext,
  replicas: readonly RunningInstance[],
): Promise<Check> {
  const name = 'stock-adds-up';
  try {
    return { name, counterExample: await stockProblems(context, replicas) };
  } catch (error) {
    return { name, notJudged: describeError(error) };
  }
}

/** An abandoned order's stock may still be awaiting release, so this waits up to a timeout. */
async function stockProblems(
  context: CommandContext,
  replicas: readonly RunningInstance[],
): Promise<string[]> {
  const startMs = performance.now();
  for (;;) {
    const count = await countOrders(replicas);
    const accounts = await ledger(context);
    const [orders] = await fetchFinalOrderLogs(replicas);
    const problems = differences(accounts, orders?.entries ?? []);
    if (problems.length === 0) return problems;
    if (performance.now() - startMs > limits.settleMaxMs) {
      if ((await countOrders(replicas)) === count) return problems;
      throw new Error('Another client bought all the time, so the stock was never at rest.');
    }
    await setTimeout(limits.pollMs);
  }
}

function differences(accounts: readonly Account[], orders: readonly LogEntry[]): string[] {
  const sold = new Map<string, number>();
  for (const { content } of orders) {
    const [quantity = '', name] = content.split(/ (.*)/s, 2);
    sold.set(name ?? '', (sold.get(name ?? '') ?? 0) + Number(quantity));
  }
  return accounts.flatMap(({ name, taken, released }) => {
    const gone = taken - released;
    const ordered = sold.get(name) ?? 0;
    return gone === ordered ? [] : [`${gone} of ${name} are gone from stock, and ${ordered} were ordered.`];
  });
}

interface Account {
  readonly name: string;
  readonly taken: number;
  readonly released: number;
}

async function ledger({ addressOf, clusterKey }: CommandContext): Promise<readonly Account[]> {
  const headers = keyHeaders(clusterKey);
  const signal = AbortSignal.timeout(limits.replicaTimeoutMs);
  const response = await request(`${addressOf('toystore-catalog')}/ledger`, { headers, signal });
  const text = await response.body.text();
  if (response.statusCode === 200) return (JSON.parse(text) as { data: Account[] }).data;
  throw new Error(`The catalog did not return its ledger (${response.statusCode} ${text}).`);
}
