import { checkLog, type LogViolation } from 'holdfast/checkers';
import { describeError, HoldfastError, Prng } from 'holdfast/std';
import type { LoadContext, RunningInstance } from 'holdfast/topology';
import { type Measured, sendCustomers } from './customers.ts';
import { type FrontEnd, frontEndsFor } from './front-ends.ts';
import { ClientHistory } from './history.ts';
import { type Kill, killNowAndThen } from './killer.ts';
import { limits } from './limits.ts';
import { Pacer } from './pacer.ts';
import { countOrders, finalLogs } from './replicas.ts';
import type { Part, Results } from './results.ts';
import type { Settings } from './settings.ts';
import { StoreClient } from './store-client.ts';

/**
 * Runs the load part by part, and checks the clients' observations against each other and against the
 * replicas' final logs. Throws `unavailable` if it cannot start.
 */
export async function load(context: LoadContext, settings: Settings): Promise<Results> {
  const replicas = settings.frontEnd === undefined ? context.instancesOf('toystore-order') : [];
  if (settings.killEveryS !== undefined && replicas.length < limits.replicasToKill) {
    const sentence = `To do without one, ${limits.replicasToKill} order replicas have to run, not`;
    throw new HoldfastError('failed_precondition', `${sentence} ${replicas.length}. See: npx holdfast ps`);
  }
  const firstNumber = replicas.length === 0 ? 0 : await countOrders(replicas);
  const clientHistory = new ClientHistory();
  const kills: Kill[] = [];
  const frontEnds = await frontEndsFor(context, settings);
  const startMs = performance.now();
  const killing = new AbortController();
  const killed = startKilling(context, settings, replicas, killing.signal, (kill) => kills.push(kill));
  const parts: Part[] = [];
  try {
    const all = settings.chances.flatMap((chance) => frontEnds.map((frontEnd) => ({ chance, frontEnd })));
    for (const [index, { chance, frontEnd }] of all.entries()) {
      if (context.interrupted.aborted) break;
      const place = { done: index, of: all.length };
      parts.push(await runPart(context, settings, { chance, frontEnd, clientHistory, place }));
    }
  } finally {
    killing.abort();
    await killed;
    await Promise.all(frontEnds.map((each) => each.stop()));
  }
  if (replicas.length > 0) context.progress(1, 'comparing what the replicas hold');
  const violation = await violationIn(clientHistory, replicas, firstNumber, settings);
  const { errors, mismatches } = clientHistory;
  return { startMs, parts, kills, errors, mismatches, violation, replicas: replicas.length };
}

interface PartPlan {
  readonly chance: number;
  readonly frontEnd: FrontEnd;
  readonly clientHistory: ClientHistory;
  readonly place: { readonly done: number; readonly of: number };
}

async function runPart(context: LoadContext, settings: Settings, plan: PartPlan): Promise<Part> {
  const { chance, frontEnd, clientHistory, place } = plan;
  const { clients, requests, seconds, rate } = settings;
  const { interrupted } = context;
  const store = new StoreClient(frontEnd.address, clients);
  try {
    const toys = await toysIn(store, context, frontEnd.address);
    await warmUp(store, toys, clients);
    const startMs = performance.now();
    const visitsMax = requests === undefined ? undefined : requests * clients;
    const endMs = seconds === undefined ? undefined : startMs + seconds * 1_000;
    const pace = new Pacer({ startMs, visitsMax, endMs, rate, interrupted });
    const watch = setInterval(() => {
      const tookS = (performance.now() - startMs) / 1_000;
      const share = Math.min(1, visitsMax === undefined ? tookS / (seconds ?? 1) : pace.begun / visitsMax);
      const perS = Math.round(pace.begun / tookS).toLocaleString('en');
      const text = `p ${chance}, cache ${frontEnd.cache}: ${perS} lookups/s`;
      context.progress((place.done + share) / place.of, text);
    }, limits.progressPeriodMs);
    let measured: Measured;
    try {
      const seed = place.done * clients;
      measured = await sendCustomers({
        store,
        toys,
        clients,
        chance,
        quantity: 1,
        seed,
        pace,
        clientHistory,
        interrupted,
      });
    } finally {
      clearInterval(watch);
    }
    return { chance, cache: frontEnd.cache, startMs, endMs: performance.now(), ...measured };
  } finally {
    await store.close();
  }
}

async function warmUp(store: StoreClient, toys: readonly string[], clients: number): Promise<void> {
  const rounds = Math.ceil(limits.warmUpLookups / clients);
  for (let round = 0; round < rounds; round++) {
    await Promise.all(Array.from({ length: clients }, () => store.lookUp(toys[round % toys.length] ?? '')));
  }
}

async function toysIn(
  store: StoreClient,
  context: LoadContext,
  address: string,
): Promise<readonly string[]> {
  const { data, problem } = await store.toys();
  if (data !== undefined && data.length > 0) return data.map(({ name }) => name);
  const hint = context.running ? '' : ' Nothing runs here: start it with `npm start` or `npx holdfast up`.';
  const what = data === undefined ? `did not list its toys (${problem})` : 'has no toys';
  throw new HoldfastError('unavailable', `The toy store at ${address} ${what}.${hint}`);
}

/** Resolves when the killing has stopped. */
async function startKilling(
  context: LoadContext,
  { killEveryS }: Settings,
  replicas: readonly RunningInstance[],
  stopped: AbortSignal,
  done: (kill: Kill) => void,
): Promise<void> {
  if (killEveryS === undefined) return;
  const prng = new Prng(Date.now());
  const { kill } = context;
  try {
    await killNowAndThen({ replicas, everyMs: killEveryS * 1_000, prng, kill, stopped }, done);
  } catch (error) {
    context.complain(`No more replicas are killed: ${describeError(error)}`);
  }
}

/**
 * If the replicas cannot be queried at the end, that counts as an error, and the results are still reported.
 */
async function violationIn(
  { appends, reads, errors }: ClientHistory,
  replicas: readonly RunningInstance[],
  firstNumber: number,
  { isShared }: Settings,
): Promise<LogViolation | undefined> {
  const finals = await finalLogs(replicas).catch((error: unknown) => {
    errors.add({ atMs: performance.now(), text: describeError(error) });
    return [];
  });
  const verdict = checkLog({ appends, reads, finals }, { firstNumber, isForeign: () => isShared });
  return verdict.ok ? undefined : verdict.violation;
}
