import { HoldfastError } from 'holdfast';
import { describeError } from 'holdfast/std';
import type { LoadContext, RunningInstance } from 'holdfast/topology';
import { ClientRequestHistory, newViolationCounters } from './history.ts';
import { judgeOrderLog } from './judge.ts';
import { killReplicasPeriodically } from './killer.ts';
import { limits } from './limits.ts';
import { type MeasuredFrontEnd, PhaseRunner, type PhaseRunnerOptions } from './phases.ts';
import { countOrders, fetchFinalOrderLogs } from './replicas.ts';
import type { ToystoreLoadTestResults } from './results.ts';
import type { LoadTestSettings } from './settings.ts';
import { ToystoreHttpClient } from './store-client.ts';
import { type LoadedStore, LoadedStores } from './stores.ts';

interface ObservedStore extends LoadedStore {
  /** The number that the run's first order will get. */
  readonly firstNumber: number;
  readonly clientHistory: ClientRequestHistory;
}

type Measurements = Pick<ToystoreLoadTestResults, 'startMs' | 'parts' | 'kills' | 'clientCpuMs'>;
type Verdict = Pick<ToystoreLoadTestResults, 'violation' | 'otherClients'>;

/**
 * Runs the load, and checks the clients' observations against each other and against the replicas' final
 * logs. Throws `unavailable` if it cannot start.
 */
export async function runToystoreLoadTest(
  context: LoadContext,
  settings: LoadTestSettings,
): Promise<ToystoreLoadTestResults> {
  const victims = settings.killEveryS === undefined ? [] : context.instancesOf('toystore-order');
  if (settings.killEveryS !== undefined && victims.length < limits.replicasToKill) {
    const sentence = `To do without one, ${limits.replicasToKill} order replicas have to run, not`;
    throw new HoldfastError('failed_precondition', `${sentence} ${victims.length}. See: npx holdfast ps`);
  }

  const loadedStores = new LoadedStores(context);
  try {
    const counters = newViolationCounters();
    const stores: ObservedStore[] = [];
    for (const store of await loadedStores.open(settings)) {
      const clientHistory = new ClientRequestHistory(undefined, counters);
      stores.push({ ...store, clientHistory, firstNumber: await countOrders(store.replicas) });
    }

    const measurements = await withConnections(context, settings, stores, (frontEnds) =>
      measure({ context, settings, frontEnds }, victims),
    );

    const replicas = stores[0]?.replicas.length ?? 0;
    if (replicas > 0) context.progress(1, 'comparing what the replicas hold');
    const verdicts = await Promise.all(stores.map((store) => judge(store, settings, measurements)));
    const worst = verdicts.find(({ violation }) => violation !== undefined) ?? verdicts[0];

    return {
      ...measurements,
      ...counters,
      ...worst,
      violation: worst?.violation,
      ordersRead: stores.reduce((sum, { clientHistory }) => sum + clientHistory.reads.length, 0),
      replicas,
      stores: stores.length,
    };
  } finally {
    await loadedStores.close();
  }
}

async function measure(
  options: PhaseRunnerOptions,
  victims: readonly RunningInstance[],
): Promise<Measurements> {
  const { context, settings } = options;
  const { killEveryS } = settings;
  const runner = new PhaseRunner(options);
  await runner.warmUp();

  const startMs = performance.now();
  const cpuBefore = process.cpuUsage();
  const killing = new AbortController();
  const kills =
    killEveryS === undefined ? [] : killReplicasPeriodically(context, victims, killEveryS, killing.signal);
  const parts = await runner.measure().finally(() => {
    killing.abort();
    return kills;
  });

  const { user, system } = process.cpuUsage(cpuBefore);
  return { startMs, parts, kills: await kills, clientCpuMs: (user + system) / 1_000 };
}

async function judge(
  { replicas, firstNumber, clientHistory }: ObservedStore,
  { isShared }: LoadTestSettings,
  { parts }: Measurements,
): Promise<Verdict> {
  const { appends, reads, errors } = clientHistory;
  // If the replicas cannot be queried now, that counts as an error, and the results are still reported.
  const finals = await fetchFinalOrderLogs(replicas).catch((error: unknown) => {
    errors.add(describeError(error));
    return [];
  });

  const wasSoldOut = parts.some(({ soldOut }) => soldOut > 0);
  return judgeOrderLog({ appends, reads, finals }, { firstNumber, isShared, wasSoldOut }, replicas);
}

/** Connects to the front ends for as long as `use` runs. */
async function withConnections<Result>(
  context: LoadContext,
  { clients }: LoadTestSettings,
  stores: readonly ObservedStore[],
  use: (frontEnds: readonly MeasuredFrontEnd[]) => Promise<Result>,
): Promise<Result> {
  const connected = stores.flatMap(({ frontEnds, clientHistory }) =>
    frontEnds.map((each) => ({
      ...each,
      clientHistory,
      store: new ToystoreHttpClient(each.address, clients),
    })),
  );
  try {
    const listed = connected.map(async (each) => ({
      ...each,
      toys: await toysIn(each.store, context, each.address),
    }));
    return await use(await Promise.all(listed));
  } finally {
    await Promise.all(connected.map(({ store }) => store.close()));
  }
}

async function toysIn(store: ToystoreHttpClient, context: LoadContext, address: string): Promise<string[]> {
  const { data, problem } = await store.toys();
  if (data !== undefined && data.length > 0) return data.map(({ name }) => name);
  const hint = context.running ? '' : ' Nothing runs here: start it with `npx holdfast up`.';
  const what = data === undefined ? `did not list its toys (${problem})` : 'has no toys';
  throw new HoldfastError('unavailable', `The toy store at ${address} ${what}.${hint}`);
}
