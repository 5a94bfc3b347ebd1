/**
 * The production coordinator and participants, two instances each, under every fault of `simulate`. Stalls
 * and clock jumps outlast the lease, so two coordinators often both believe that they own a transaction.
 * Most runs go on with more transactions, an operator, and often a database that goes back.
 */
import type { Simulated, SimulateOptions } from 'holdfast/simulate';
import { ensure, invariant, type WorkloadResult } from './invariant.ts';
import { TransactionOperator } from './operator.ts';
import { rollBack } from './rollback.ts';
import {
  type ScenarioTransactionInput,
  scenarioItemIds,
  type TransactionsLibrary,
  transactionScenarioServices,
} from './services.ts';

async function workload(simulated: Simulated): Promise<WorkloadResult> {
  const told: WorkloadResult = {
    started: new Set(),
    outcomes: new Map(),
    signalled: new Set(),
    keysUsed: 0,
  };
  const { random } = simulated;
  const { remove, saga, read } = clientsOf(simulated, told);
  await Promise.all([remove(1), remove(2), saga(3), saga(4), read()]);
  if (random.chance(0.4)) return told;

  const setBack = [undefined, 'coordinator', 'a', 'a', 'b'][random.below(5)];
  let isLoadOver = false;
  const operator = new TransactionOperator(simulated).work(() => isLoadOver);
  const rollback = setBack === undefined ? undefined : rollBack(simulated, setBack);
  await Promise.all([remove(5), saga(6), rollback]);
  isLoadOver = true;

  await operator;
  return { ...told, rollback: await rollback };
}

function clientsOf({ request, random, sleep }: Simulated, told: WorkloadResult) {
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)] as T;
  const send = (service: string, method: string, path: string, json?: unknown) =>
    request(service, { method, path, json }).catch(() => undefined);
  const start = async (
    name: string,
    key: number,
    job: ScenarioTransactionInput,
  ): Promise<string | undefined> => {
    told.keysUsed++;
    await sleep(random.below(50));
    const response = await send('coordinator', 'PUT', `/start/${name}/${key}`, job);
    const [id] = response?.status === 200 ? (response.json() as string[]) : [];
    if (id !== undefined) told.started.add(id);
    return id;
  };
  const remove = async (key: number): Promise<void> => {
    const id = await start('remove', key, {
      n: pick(scenarioItemIds),
      refuser: pick(['', '', '', 'prepare a', 'prepare b']),
    });
    if (id === undefined) return;
    const response = await send('coordinator', 'GET', `/wait/${id}`);
    if (response?.status === 200) told.outcomes.set(id, 'commit');
    else if (/refuses|nothing was changed|interrupted/.test(response?.text() ?? ''))
      told.outcomes.set(id, 'abort');
  };
  const saga = async (key: number): Promise<void> => {
    const id = await start('saga', key, {
      n: pick(scenarioItemIds),
      refuser: pick(['', '', '', 'first', 'b', 'pivot']),
    });
    if (id === undefined) return;
    await sleep(random.below(pick([20, 500])));
    const action = pick(['cancel', 'signal', 'signal']);
    if ((await send('coordinator', 'PUT', `/${action}/${id}`))?.text() !== 'true') return;
    if (action === 'cancel') told.outcomes.set(id, 'abort');
    else told.signalled.add(id);
  };
  const gone = new Set<number>();
  const read = async (): Promise<void> => {
    for (let count = 0; count < 6; count++) {
      await sleep(random.below(20));
      const [goneBefore, service] = [[...gone], count % 2 === 0 ? 'a' : 'b'];
      const response = await send(service, 'GET', pick(['/list', '/each']));
      if (response?.status !== 200) continue;
      const seen = response.json() as number[];
      ensure(
        !goneBefore.some((n) => seen.includes(n)),
        `Atomic visibility: ${service} shows a removed item.`,
      );
      for (const n of scenarioItemIds) if (!seen.includes(n)) gone.add(n);
    }
  };
  return { remove, saga, read };
}

export const transactionsScenario = (library: TransactionsLibrary): SimulateOptions<WorkloadResult> => ({
  services: transactionScenarioServices(library),
  workload,
  invariant,
});
