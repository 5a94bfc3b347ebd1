import { HoldfastError } from 'holdfast';
import { checkLog, type FinalLog } from 'holdfast/checkers';
import type { Check, Clients, DrillContext } from 'holdfast/topology';
import { runLoadTestCustomers } from './customers.ts';
import { ClientRequestHistory } from './history.ts';
import { limits } from './limits.ts';
import { LoadRatePacer } from './pacer.ts';
import { countOrders, fetchFinalOrderLogs } from './replicas.ts';
import { checkStockMatchesOrders } from './stock.ts';
import { ToystoreHttpClient } from './store-client.ts';

/** Starts customers who look up toys, buy after half of the lookups, and finally read back their orders. */
export async function startClients(context: DrillContext): Promise<Clients> {
  const replicas = context.instancesOf('toystore-order');
  const firstNumber = await countOrders(replicas);
  const { clients } = limits;
  const store = new ToystoreHttpClient(context.addressOf('toystore'), clients);
  const { data: toys, problem } = await store.toys();
  if (toys === undefined)
    throw new HoldfastError('unavailable', `The toy store did not list its toys: ${problem}`);
  const leaving = new AbortController();
  const clientHistory = new ClientRequestHistory(context.record);
  const customers = runLoadTestCustomers({
    store,
    toys: toys.map(({ name }) => name),
    clients,
    chance: 0.5,
    quantity: limits.drillQuantity,
    seed: Date.now(),
    pace: new LoadRatePacer({
      startMs: performance.now(),
      rate: limits.drillRate,
      interrupted: leaving.signal,
    }),
    clientHistory,
  });
  return {
    async stop() {
      leaving.abort();
      await customers;
      await store.close();
    },
    async check() {
      const checks = orderLogChecks(clientHistory, await fetchFinalOrderLogs(replicas), firstNumber);
      return [...checks, await checkStockMatchesOrders(context, replicas)];
    },
  };
}

/** Whether a client other than the drill's own placed this order during the drill. */
const isForeign = (content: string): boolean => !content.startsWith(`${limits.drillQuantity} `);

const mayBeForeign =
  `If another client bought ${limits.drillQuantity} pieces at once meanwhile, as the drill does, ` +
  'it may be that order: run the drill again.';

/**
 * The order log is checked up to its first violation, which determines the guarantee that is reported as
 * broken. The other guarantees are reported as not checked.
 */
export function orderLogChecks(
  { appends, reads }: Pick<ClientRequestHistory, 'appends' | 'reads'>,
  finals: readonly FinalLog[],
  firstNumber: number,
): readonly Check[] {
  const kept = (name: string): Check => ({ name, counterExample: [] });
  const agreed = checkLog({ appends: [], reads: [], finals }, { isForeign: () => true });
  if (!agreed.ok) {
    const notJudged =
      'The replicas hold different orders, so there is no log to check the responses against.';
    return [
      { name: 'convergence', counterExample: agreed.violation.lines },
      { name: 'exactly-once', notJudged },
      { name: 'linearizable', notJudged },
    ];
  }
  const verdict = checkLog({ appends, reads, finals }, { firstNumber, isForeign });
  if (verdict.ok) return ['convergence', 'exactly-once', 'linearizable'].map(kept);
  const { kind, lines } = verdict.violation;
  if (kind === 'reordered' || kind === 'stale-read') {
    const notJudged = 'Orders that no client made are looked for only where the log follows real time.';
    return [
      kept('convergence'),
      { name: 'exactly-once', notJudged },
      { name: 'linearizable', counterExample: lines },
    ];
  }
  const notJudged = 'Only a log that has every order exactly once can be held against real time.';
  return [
    kept('convergence'),
    { name: 'exactly-once', counterExample: kind === 'unexplained' ? [...lines, mayBeForeign] : lines },
    { name: 'linearizable', notJudged },
  ];
}
