import { HoldfastError } from 'holdfast';
import { describeError } from 'holdfast/std';
import type { LoadContext, RunningInstance } from 'holdfast/topology';
import { openLoadTestFrontEnds } from './front-ends.ts';
import { ClientRequestHistory } from './history.ts';
import { judgeOrderLog } from './judge.ts';
import { killReplicasPeriodically } from './killer.ts';
import { limits } from './limits.ts';
import { type MeasuredFrontEnd, PhaseRunner, type PhaseRunnerOptions } from './phases.ts';
import { countOrders, fetchFinalOrderLogs } from './replicas.ts';
import type { LoadTestPhase, ToystoreLoadTestResults } from './results.ts';
import type { LoadTestSettings } from './settings.ts';
import { ToystoreHttpClient } from './store-client.ts';

/**
 * Runs the load phase by phase, and checks the clients' observations against each other and against the
 * replicas' final logs. Throws `unavailable` if it cannot start.
 */
export async function runToystoreLoadTest(
  context: LoadContext,
  settings: LoadTestSettings,
): Promise<ToystoreLoadTestResults> {
  const { killEveryS, isShared } = settings;
  const replicas = settings.frontEnd === undefined ? context.instancesOf('toystore-order') : [];
  if (killEveryS !== undefined && replicas.length < limits.replicasToKill) {
    const sentence = `To do without one, ${limits.replicasToKill} order replicas have to run, not`;
    throw new HoldfastError('failed_precondition', `${sentence} ${replicas.length}. See: npx holdfast ps`);
  }
  const firstNumber = await countOrders(replicas);
  const clientHistory = new ClientRequestHistory();
  const measurements = await withFrontEnds(context, settings, (frontEnds) =>
    measure({ context, settings, frontEnds, clientHistory }, replicas),
  );

  if (replicas.length > 0) context.progress(1, 'comparing what the replicas hold');
  const { appends, reads, errors, mismatches } = clientHistory;
  // If the replicas cannot be queried now, that counts as an error, and the results are still reported.
  const finals = await fetchFinalOrderLogs(replicas).catch((error: unknown) => {
    errors.add(describeError(error));
    return [];
  });
  const wasSoldOut = measurements.parts.some(({ soldOut }) => soldOut > 0);
  const verdict = await judgeOrderLog(
    { appends, reads, finals },
    { firstNumber, isShared, wasSoldOut },
    replicas,
  );
  return {
    ...measurements,
    errors,
    mismatches,
    ...verdict,
    ordersRead: reads.length,
    replicas: replicas.length,
  };
}

type Measurements = Pick<ToystoreLoadTestResults, 'startMs' | 'parts' | 'kills' | 'clientCpuMs'>;

async function measure(
  options: PhaseRunnerOptions,
  replicas: readonly RunningInstance[],
): Promise<Measurements> {
  const { context, settings } = options;
  const { chances, killEveryS } = settings;
  const runner = new PhaseRunner(options);
  await runner.warmUp();

  const startMs = performance.now();
  const cpuBefore = process.cpuUsage();
  const killing = new AbortController();
  const kills =
    killEveryS === undefined ? [] : killReplicasPeriodically(context, replicas, killEveryS, killing.signal);
  const parts: LoadTestPhase[] = [];
  try {
    for (const chance of chances) {
      if (!context.interrupted.aborted) parts.push(...(await runner.measure(chance)));
    }
  } finally {
    killing.abort();
    await kills;
  }

  const { user, system } = process.cpuUsage(cpuBefore);
  return { startMs, parts, kills: await kills, clientCpuMs: (user + system) / 1_000 };
}

/** Connects to the front ends for as long as `use` runs. */
async function withFrontEnds<Result>(
  context: LoadContext,
  settings: LoadTestSettings,
  use: (frontEnds: readonly MeasuredFrontEnd[]) => Promise<Result>,
): Promise<Result> {
  const frontEnds = (await openLoadTestFrontEnds(context, settings)).map((frontEnd) => ({
    ...frontEnd,
    store: new ToystoreHttpClient(frontEnd.address, settings.clients),
  }));
  try {
    const listed = frontEnds.map(async (each) => ({
      ...each,
      toys: await toysIn(each.store, context, each.address),
    }));
    return await use(await Promise.all(listed));
  } finally {
    await Promise.all(frontEnds.map(({ store }) => store.close()));
    await Promise.all(frontEnds.map((each) => each.stop?.()));
  }
}

async function toysIn(store: ToystoreHttpClient, context: LoadContext, address: string): Promise<string[]> {
  const { data, problem } = await store.toys();
  if (data !== undefined && data.length > 0) return data.map(({ name }) => name);
  const hint = context.running ? '' : ' Nothing runs here: start it with `npm start` or `npx holdfast up`.';
  const what = data === undefined ? `did not list its toys (${problem})` : 'has no toys';
  throw new HoldfastError('unavailable', `The toy store at ${address} ${what}.${hint}`);
}
