/**
 * The production coordinator and participants, two instances each, under every fault of `simulate`. Stalls
 * and clock jumps outlast the lease, so two coordinators often both believe that they own a transaction.
 */
import type { Simulated, SimulateOptions } from 'holdfast/simulate';
import {
  type ScenarioTransactionInput,
  scenarioItemIds,
  type TransactionsLibrary,
  transactionScenarioServices,
} from './services.ts';

/** The outcomes that clients received, by transaction. */
interface ClientOutcomes {
  readonly started: Set<string>;
  readonly outcomes: Map<string, 'commit' | 'abort'>;
  readonly signalled: Set<string>;
}

interface Logged {
  readonly id: string;
  readonly kind: string;
  readonly input: ScenarioTransactionInput;
  readonly decision?: 'commit' | 'abort';
  readonly finishedMs?: number;
  readonly steps: readonly { readonly name: string; readonly result?: unknown }[];
}

function ensure(condition: boolean, text: string): void {
  if (!condition) throw new Error(text);
}

async function workload({ request, random, sleep }: Simulated): Promise<ClientOutcomes> {
  const told: ClientOutcomes = { started: new Set(), outcomes: new Map(), signalled: new Set() };
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)] as T;
  const send = (service: string, method: string, path: string, json?: unknown) =>
    request(service, { method, path, json }).catch(() => undefined);
  const start = async (
    name: string,
    key: number,
    job: ScenarioTransactionInput,
  ): Promise<string | undefined> => {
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
  await Promise.all([remove(1), remove(2), saga(3), saga(4), read()]);
  return told;
}

async function invariant({
  database,
  result: told,
}: Simulated & { readonly result: ClientOutcomes }): Promise<void> {
  const all = (service: string, table: string) => database(service).selectFrom(table).selectAll().execute();
  const records = (await all('coordinator', 'holdfast_coordinator_log')).map(
    ({ data }): Logged => JSON.parse(data),
  );
  const effects = [];
  for (const service of ['coordinator', 'a', 'b']) effects.push(...(await all(service, 'effects')));
  ensure(records.length <= 4, 'Each effect once: a key started two transactions.');
  for (const id of told.started)
    ensure(
      records.some((each) => each.id === id),
      `${id} was lost.`,
    );
  for (const { id, kind, decision, finishedMs, input, steps } of records) {
    const own: string[] = effects.filter((each) => each.transaction_id === id).map(({ what }) => what);
    const about = `${kind} ${id.slice(0, 6)} (${decision}) has the effects [${own.join(', ')}].`;
    ensure(new Set(own).size === own.length, `Each effect once: ${about}`);
    const done = own.filter((what) => !what.startsWith('undo '));
    const undone = own.filter((what) => what.startsWith('undo ')).map((what) => what.slice('undo '.length));
    const whole = kind === 'saga' ? 'a,b,first,last,pivot' : 'commit a,commit b,prepare a,prepare b';
    const isWhole = undone.length === 0 && done.sort().join() === whole && !input.refuser;
    const isNothing = done.sort().join() === undone.sort().join();
    ensure(decision === 'commit' ? isWhole : isNothing, `All or nothing: ${about}`);
    ensure(finishedMs !== undefined, `Not finished: ${about}`);
    ensure(
      (told.outcomes.get(id) ?? decision) === decision,
      `A client received the opposite outcome: ${about}`,
    );
    const hasSignal = steps.some(({ name, result }) => name === 'signal' && result === 'go');
    ensure(!told.signalled.has(id) || hasSignal || decision === 'abort', `A signal was lost: ${about}`);
  }
  for (const service of ['a', 'b']) {
    ensure((await all(service, `holdfast_${service}_locks`)).length === 0, `A lock is left at ${service}.`);
  }
}

export const transactionsScenario = (library: TransactionsLibrary): SimulateOptions<ClientOutcomes> => ({
  services: transactionScenarioServices(library),
  workload,
  invariant,
});
