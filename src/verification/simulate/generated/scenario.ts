import type { Api, Binding } from '../../../application/api/index.ts';
import type { EventsStatus } from '../../../application/events/index.ts';
import type { HeldLocks, TransactionDetails } from '../../../application/transactions/index.ts';
import {
  eventsPath,
  HoldfastError,
  keyHeader,
  locksPath,
  must,
  operationsPath,
  transactionsPath,
} from '../../../foundation/std/index.ts';
import { currentProcess } from '../../virtual-node/index.ts';
import { limits } from '../limits.ts';
import { type Run, runOf } from '../run.ts';
import type { Scenario, ScenarioSettings, Simulated } from '../scenario.ts';
import { Inputs } from './inputs.ts';
import { tableShapes } from './tables.ts';

const clients = 3;
const callsPerClient = 4;
const defaultUsers = [{ id: 'ada' }, { id: 'bob' }];

interface Call {
  readonly api: Api;
  readonly binding: Binding;
  readonly input: unknown;
  readonly user: object | undefined;
}

const currentRun = (): Run => must(runOf(must(currentProcess(), 'a simulated process')), 'a run');
const describe = ({ api, binding, input }: Call): string =>
  `${api.name}.${binding.name}(${JSON.stringify(input) ?? ''})`;

/**
 * Calls the operations of the contracts with generated inputs, and checks the invariants that apply to every
 * application.
 */
export function generatedScenario(
  apis: readonly Api[],
  { externals, users }: ScenarioSettings,
): Pick<Scenario, 'workload' | 'invariant'> {
  const hasExternals = externals !== undefined;
  const operations = apis.flatMap((api) => api.bindings.map((binding) => ({ api, binding })));
  if (operations.length === 0) {
    const text =
      'There is no scenario, and no contract to generate calls from. ' +
      "Add one: orders: { module: './orders.ts', api: Orders }";
    throw new HoldfastError('invalid_argument', text);
  }
  return {
    async workload(simulated) {
      const run = currentRun();
      const withOwnUsers = await apisWithOwnUsers(simulated, apis);
      const inputs = new Inputs(simulated.random);
      const succeeded: Call[] = [];
      const client = async (): Promise<void> => {
        for (let count = 0; count < callsPerClient; count++) {
          const { api, binding } = inputs.pick(operations);
          const input = await inputs.of(binding.operation.input);
          if (input === undefined) run.outcomes.skip(`${api.name}.${binding.name}`, 'no input found');
          const known = users ?? (withOwnUsers.has(api) ? [undefined] : defaultUsers);
          const call = input && { api, binding, input: input.value, user: inputs.pick(known) };
          const result = call && (await send(simulated, call, hasExternals));
          if (call !== undefined && result !== undefined) succeeded.push(call);
          inputs.remember([call?.input, result?.value]);
          await simulated.sleep(simulated.random.below(20));
        }
      };
      await Promise.all(Array.from({ length: clients }, client));
      run.world.faultsUntilMs = 0;
      run.outcomes.isRecording = false;
      const repeatable = succeeded.filter(({ binding }) => binding.isRetryable && binding.method !== 'GET');
      if (repeatable.length > 0) await checkIdempotence(simulated, inputs.pick(repeatable));
    },
    async invariant(simulated) {
      for (const service of currentRun().databases.services) await checkSettled(simulated, service);
    },
  };
}

/** Only its own `authenticate` knows what a service's users look like. These requests suffer no faults. */
async function apisWithOwnUsers({ request }: Simulated, apis: readonly Api[]): Promise<Set<Api>> {
  const { world, outcomes, clusterKey } = currentRun();
  const { faultsUntilMs } = world;
  [world.faultsUntilMs, outcomes.isRecording] = [0, false];
  const found = new Set<Api>();
  for (const api of apis.filter(({ bindings }) => bindings.some(({ auth }) => auth !== 'none'))) {
    const response = await request(api.name, {
      path: operationsPath,
      headers: { [keyHeader]: clusterKey },
    });
    if (response.status === 200 && Object(response.json()).hasAuthenticate) found.add(api);
  }
  [world.faultsUntilMs, outcomes.isRecording] = [faultsUntilMs, true];
  return found;
}

/** Resolves to undefined if the call fails, and rejects if it ends in a 500. */
async function send(
  { client }: Simulated,
  call: Call,
  hasExternals: boolean,
): Promise<{ readonly value: unknown } | undefined> {
  const { api, binding, input, user } = call;
  const options = binding.auth === 'none' || user === undefined ? {} : { user: user as never };
  try {
    return { value: await client(api)[binding.name]?.(input as never, options) };
  } catch (cause) {
    // A handler may let the failure of an outside API through.
    const isExcused = hasExternals && currentRun().world.faults.length > 0;
    if (!(cause instanceof HoldfastError) || cause.code !== 'internal' || isExcused) return undefined;
    throw new Error(`${describe(call)} responded with 500`, { cause });
  }
}

/** Fails only if two repeats of a call both change a table, because a timer may cause a single change. */
async function checkIdempotence(simulated: Simulated, call: Call): Promise<void> {
  const run = currentRun();
  const shapes = async (): Promise<Map<string, string>> => {
    await run.untilQuiet(limits.repeatQuietMs, run.world.nowMs + limits.faultsMs);
    const all = new Map<string, string>();
    for (const service of run.databases.services) {
      for (const [table, shape] of await tableShapes(simulated.database(service)))
        all.set(`${table} of ${service}`, shape);
    }
    return all;
  };
  const changedBy = async (work: () => Promise<unknown>): Promise<string[]> => {
    const before = await shapes();
    await work();
    run.world.busy();
    return [...(await shapes())]
      .filter(([table, shape]) => before.get(table) !== shape)
      .map(([table]) => table);
  };
  const repeat = (): Promise<unknown> => send(simulated, call, true);
  // Later calls may have changed what the first delivery wrote.
  await shapes().then(repeat);
  const once = await changedBy(repeat);
  if (once.length === 0) return;
  const [twice, unprompted] = [await changedBy(repeat), await changedBy(async () => {})];
  const tables = once.filter((table) => twice.includes(table) && !unprompted.includes(table));
  if (tables.length === 0) return;
  throw new Error(
    `${describe(call)} may be delivered twice, but each delivery ` +
      `changes the table ${tables.join(' and ')}. ` +
      'Give it an idempotencyKey, or declare `idempotent: false`.',
  );
}

async function checkSettled({ request }: Simulated, service: string): Promise<void> {
  const headers = { [keyHeader]: currentRun().clusterKey };
  // Where a service lacks the feature, a hook or a catch-all route of its own may respond with anything.
  const get = async (path: string): Promise<unknown> => {
    const response = await request(service, { path, headers });
    if (response.status > 500) throw new Error(`${service} responds with ${response.status} at ${path}.`);
    try {
      return response.json();
    } catch {
      return undefined;
    }
  };
  const list = async <T>(path: string, field: keyof T): Promise<T[]> =>
    [await get(path)].flat().filter((item): item is T => field in Object(item));
  // A transaction that waits for a timer or a signal is not expected to end.
  const transactions = await list<TransactionDetails>(`${transactionsPath}?limit=1000`, 'steps');
  const open = transactions.find(
    ({ state }) => !['committed', 'aborted', 'abandoned', 'waiting'].includes(state),
  );
  if (open !== undefined) {
    const step = open.steps.findLast(({ error }) => error !== undefined);
    const why = step ? ` (${step.name}: ${step.error})` : '';
    throw new Error(`The transaction ${open.name} of ${service} is still ${open.state}${why}.`);
  }
  const [events] = await list<EventsStatus>(eventsPath, 'consumers');
  const failing = events?.consumers.find(({ retrying, waiting, dead }) => retrying + waiting + dead > 0);
  if (failing !== undefined)
    throw new Error(`The consumer ${failing.name} of ${service} keeps failing on an event.`);
  const behind = events?.log?.subscribers.find(({ lag }) => lag > 0);
  if (behind !== undefined)
    throw new Error(`The consumer ${behind.consumer} has not handled ${behind.lag} events of ${service}.`);
  if ((await list<HeldLocks>(locksPath, 'keyCount')).length > 0)
    throw new Error(`A transaction has left a lock at ${service}.`);
}
