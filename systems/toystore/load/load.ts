import { HoldfastError } from 'holdfast';
import { describeError } from 'holdfast/std';
import type { LoadContext } from 'holdfast/topology';
import { runLoadTestCustomers } from './customers.ts';
import { type FrontEnd, openLoadTestFrontEnds } from './front-ends.ts';
import { ClientRequestHistory } from './history.ts';
import { judgeOrderLog } from './judge.ts';
import { killReplicasPeriodically } from './killer.ts';
import { limits } from './limits.ts';
import { LoadRatePacer } from './pacer.ts';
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
  const frontEnds = await openLoadTestFrontEnds(context, settings);
  const startMs = performance.now();
  const killing = new AbortController();
  const kills =
    killEveryS === undefined ? [] : killReplicasPeriodically(context, replicas, killEveryS, killing.signal);
  const parts: LoadTestPhase[] = [];
  try {
    const all = settings.chances.flatMap((chance) => frontEnds.map((frontEnd) => ({ chance, frontEnd })));
    for (const [index, part] of all.entries()) {
      if (context.interrupted.aborted) break;
      parts.push(await runPart(context, settings, { ...part, clientHistory, index, count: all.length }));
    }
  } finally {
    killing.abort();
    await kills;
    await Promise.all(frontEnds.map((each) => each.stop?.()));
  }

  if (replicas.length > 0) context.progress(1, 'comparing what the replicas hold');
  const { appends, reads, errors, mismatches } = clientHistory;
  // If the replicas cannot be queried now, that counts as an error, and the results are still reported.
  const finals = await fetchFinalOrderLogs(replicas).catch((error: unknown) => {
    errors.add(describeError(error));
    return [];
  });
  const wasSoldOut = parts.some(({ soldOut }) => soldOut > 0);
  const verdict = await judgeOrderLog(
    { appends, reads, finals },
    { firstNumber, isShared, wasSoldOut },
    replicas,
  );
  return { startMs, parts, kills: await kills, errors, mismatches, ...verdict, replicas: replicas.length };
}

interface PartPlan {
  readonly chance: number;
  readonly frontEnd: FrontEnd;
  readonly clientHistory: ClientRequestHistory;
  /** The index of this phase of the load run, and the number of all phases. */
  readonly index: number;
  readonly count: number;
}

async function runPart(
  context: LoadContext,
  settings: LoadTestSettings,
  plan: PartPlan,
): Promise<LoadTestPhase> {
  const { chance, frontEnd, clientHistory, index, count } = plan;
  const { clients, requests, seconds, rate } = settings;
  const { interrupted } = context;
  const store = new ToystoreHttpClient(frontEnd.address, clients);
  let progressTimer: NodeJS.Timeout | undefined;
  try {
    const toys = await toysIn(store, context, frontEnd.address);
    await warmUp(store, toys, clients);
    const startMs = performance.now();
    const visitsMax = requests === undefined ? Math.floor(limits.lookupsMax / count) : requests * clients;
    const endMs = seconds === undefined ? undefined : startMs + seconds * 1_000;
    const pace = new LoadRatePacer({ startMs, visitsMax, endMs, rate, interrupted });
    progressTimer = setInterval(() => {
      const tookS = (performance.now() - startMs) / 1_000;
      const timeShare = seconds === undefined ? 0 : tookS / seconds;
      const share = Math.min(1, Math.max(timeShare, pace.begun / visitsMax));
      const perS = Math.round(pace.begun / tookS).toLocaleString('en');
      context.progress((index + share) / count, `p ${chance}, cache ${frontEnd.cache}: ${perS} lookups/s`);
    }, limits.progressPeriodMs);
    const customers = { clients, chance, quantity: 1, seed: index * clients };
    const measured = await runLoadTestCustomers({
      ...customers,
      store,
      toys,
      pace,
      clientHistory,
      interrupted,
    });

    if (seconds !== undefined && pace.begun === visitsMax) {
      const lookups = visitsMax.toLocaleString('en');
      context.complain(
        `This part ended after ${lookups} lookups, to bound memory. For longer, use --rate.`,
      );
    }
    return { chance, cache: frontEnd.cache, startMs, endMs: performance.now(), ...measured };
  } finally {
    clearInterval(progressTimer);
    await store.close();
  }
}

async function warmUp(store: ToystoreHttpClient, toys: readonly string[], clients: number): Promise<void> {
  const rounds = Math.ceil(limits.warmUpLookups / clients);
  for (let round = 0; round < rounds; round++) {
    await Promise.all(Array.from({ length: clients }, () => store.lookUp(toys[round % toys.length] ?? '')));
  }
}

async function toysIn(store: ToystoreHttpClient, context: LoadContext, address: string): Promise<string[]> {
  const { data, problem } = await store.toys();
  if (data !== undefined && data.length > 0) return data.map(({ name }) => name);
  const hint = context.running ? '' : ' Nothing runs here: start it with `npm start` or `npx holdfast up`.';
  const what = data === undefined ? `did not list its toys (${problem})` : 'has no toys';
  throw new HoldfastError('unavailable', `The toy store at ${address} ${what}.${hint}`);
}
