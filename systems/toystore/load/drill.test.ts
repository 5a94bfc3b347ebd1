import type { Append, FinalLog } from 'holdfast/checkers';
import type { Check, DrillContext } from 'holdfast/topology';
import { describe, expect, it, onTestFinished } from 'vitest';
import { orderLogChecks, startClients } from './drill.ts';
import { FakeToystore } from './testing/store.ts';

const ordered = (callMs: number, output: number): Append => ({
  client: 'client 1',
  callMs,
  input: '3 Tux',
  answer: { returnMs: callMs + 5, output },
});
const holding = (replica: string, orders: number): FinalLog => ({
  replica,
  entries: Array.from({ length: orders }, (_, number) => ({ number, content: '3 Tux' })),
});

/** Returns one line per check, such as `exactly-once: broken`. */
function outcomes(appends: readonly Append[], finals: readonly FinalLog[]): readonly string[] {
  return orderLogChecks({ appends: [...appends], reads: [] }, finals, 0).map(({ name, ...check }) => {
    if (check.notJudged !== undefined) return `${name}: not judged`;
    return `${name}: ${check.counterExample.length === 0 ? 'kept' : 'broken'}`;
  });
}

it('reports each guarantee of the order log as kept, broken or not judged', () => {
  const inTurn = [ordered(0, 0), ordered(10, 1)];
  expect(outcomes(inTurn, [holding('order-1', 2)])).toEqual([
    'convergence: kept',
    'exactly-once: kept',
    'linearizable: kept',
  ]);
  expect(outcomes(inTurn, [holding('order-1', 3)])).toEqual([
    'convergence: kept',
    'exactly-once: broken',
    'linearizable: not judged',
  ]);
  expect(outcomes([ordered(0, 1), ordered(10, 0)], [holding('order-1', 2)])).toEqual([
    'convergence: kept',
    'exactly-once: not judged',
    'linearizable: broken',
  ]);
  expect(outcomes(inTurn, [holding('order-1', 2), holding('order-2', 1)])).toEqual([
    'convergence: broken',
    'exactly-once: not judged',
    'linearizable: not judged',
  ]);
});

describe("the drill's clients", () => {
  /** Runs until the clients have made `askedMin` requests and the store has `ordersMin` orders. */
  async function drillOn(store: FakeToystore, askedMin: number, ordersMin = 0): Promise<readonly Check[]> {
    const isBusy = Promise.withResolvers<void>();
    let asked = 0;
    const clients = await startClients({
      addressOf: () => store.address,
      instancesOf: () => store.replicas,
      record: () => ++asked >= askedMin && store.orders.length >= ordersMin && isBusy.resolve(),
    } as unknown as DrillContext);
    await isBusy.promise;
    await clients.stop();
    return clients.check();
  }

  const outcomeOf = (checks: readonly Check[], promise: string): readonly string[] | undefined =>
    checks.find(({ name }) => name === promise)?.counterExample;

  it('the clients still check the orders when the catalog does not return its ledger', async () => {
    const store = await FakeToystore.start();
    onTestFinished(() => store.close());
    const [stock, ...others] = (await drillOn(store, 1)).toReversed();
    expect(others.map(({ counterExample }) => counterExample)).toEqual([[], [], []]);
    expect(stock?.notJudged).toMatch(/^The catalog did not return its ledger \(404 /);
  });

  it('the clients tolerate a purchase by another client', async () => {
    const store = await FakeToystore.start();
    onTestFinished(() => store.close());
    const drill = drillOn(store, 10);
    const body = '{"name":"Tux","quantity":1}';
    expect((await fetch(`${store.address}/orders`, { method: 'POST', body })).status).toBe(200);
    expect(outcomeOf(await drill, 'exactly-once')).toEqual([]);
    expect(store.orders.filter(({ quantity }) => quantity === 1)).toHaveLength(1);
  });

  it('the clients detect a duplicated order', async () => {
    const store = await FakeToystore.start('makes it twice');
    onTestFinished(() => store.close());
    // The fake store duplicates every tenth order.
    const checks = await drillOn(store, 60, 11);
    expect(outcomeOf(checks, 'exactly-once')?.[0]).toMatch(/, which no request explains/);
    expect(outcomeOf(checks, 'exactly-once')?.at(-1)).toMatch(/^If another client bought 3 pieces/);
  });
});
