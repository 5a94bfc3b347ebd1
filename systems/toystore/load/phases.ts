import type { LoadContext } from 'holdfast/topology';
import { type CustomerLatencies, emptyCustomerLatencies, runLoadTestCustomers } from './customers.ts';
import type { ClientRequestHistory } from './history.ts';
import { limits } from './limits.ts';
import { LoadRatePacer } from './pacer.ts';
import type { CacheMode, LoadTestPhase, RoundSummary } from './results.ts';
import type { LoadTestSettings } from './settings.ts';
import type { ToystoreHttpClient } from './store-client.ts';

/** A front end, with open connections and the names of its toys. */
export interface MeasuredFrontEnd {
  readonly cache: CacheMode;
  readonly store: ToystoreHttpClient;
  readonly toys: readonly string[];
  /** The history of the store behind it. */
  readonly clientHistory: ClientRequestHistory;
}

export interface PhaseRunnerOptions {
  readonly context: LoadContext;
  readonly settings: LoadTestSettings;
  readonly frontEnds: readonly MeasuredFrontEnd[];
}

interface RoundPlan {
  readonly chance: number;
  readonly seed: number;
  readonly visitsMax: number;
  readonly seconds?: number | undefined;
  readonly rate?: number | undefined;
}

/** What has been measured so far at one probability and front end. */
interface PhaseInProgress {
  readonly frontEnd: MeasuredFrontEnd;
  readonly total: CustomerLatencies;
  readonly rounds: RoundSummary[];
}

/**
 * Measures each front end at each order probability. All take turns in short rounds, so that no probability
 * and no front end gets the warmer machine or the fuller shelves.
 */
export class PhaseRunner {
  readonly #options: PhaseRunnerOptions;
  /** The visits (a lookup, possibly followed by an order) at each front end and probability. */
  readonly #visitsMax: number;
  readonly #roundCount: number;
  #roundsDone = 0;

  constructor(options: PhaseRunnerOptions) {
    const { frontEnds, settings } = options;
    const { chances, clients, requests, seconds = 0, rate } = settings;
    const share = Math.floor(limits.lookupsMax / (chances.length * frontEnds.length));
    this.#options = options;
    this.#visitsMax = requests === undefined ? share : requests * clients;

    const visits = requests === undefined && rate !== undefined ? rate * seconds : this.#visitsMax;
    const fullRounds = Math.floor(visits / (clients * limits.roundVisitsMin));
    const hasOnePart = frontEnds.length * chances.length === 1;
    this.#roundCount = hasOnePart ? 1 : Math.min(Math.max(fullRounds, 1), limits.roundsMax);
  }

  /** Opens the connections and lets the processes compile their code, also that for orders. */
  async warmUp(): Promise<void> {
    const { context, settings, frontEnds } = this.#options;
    const chance = Math.min(Math.max(...settings.chances), limits.warmUpChanceMax);
    const visitsMax = Math.min(limits.warmUpLookups, this.#visitsMax);

    context.progress(0, 'warming up');
    for (const frontEnd of frontEnds) await this.#runRound(frontEnd, { chance, seed: 0, visitsMax });
  }

  /** Returns a phase for each probability and front end. */
  async measure(): Promise<LoadTestPhase[]> {
    const { context, settings, frontEnds } = this.#options;
    const startMs = performance.now();
    const groups = settings.chances.map((chance) => ({ chance, phases: frontEnds.map(newPhase) }));

    for (let round = 0; round < this.#roundCount; round++) {
      // Each round begins with the next probability, and with the other front end.
      for (const { chance, phases } of rotated(groups, round)) {
        if (!context.interrupted.aborted)
          await this.#takeTurns(rotated(phases, round), this.#planOf(chance, round));
      }
    }

    const endMs = performance.now();
    return groups.flatMap(({ chance, phases }) =>
      phases.map(({ frontEnd, total, rounds }) => {
        this.#warnIfCutShort(total);
        return { chance, cache: frontEnd.cache, startMs, endMs, rounds, ...total };
      }),
    );
  }

  async #takeTurns(phases: readonly PhaseInProgress[], plan: RoundPlan): Promise<void> {
    for (const { frontEnd, total, rounds } of phases) {
      const measured = await this.#runRound(frontEnd, plan, true);
      addLatencies(total, measured);
      rounds.push(summaryOf(measured));
      this.#roundsDone++;
    }
  }

  #planOf(chance: number, round: number): RoundPlan {
    const { clients, seconds, rate } = this.#options.settings;
    const visitsUpTo = (rounds: number): number =>
      Math.floor((this.#visitsMax * rounds) / this.#roundCount);
    return {
      chance,
      seed: (this.#roundsDone + 1) * clients,
      visitsMax: visitsUpTo(round + 1) - visitsUpTo(round),
      seconds: seconds === undefined ? undefined : seconds / this.#roundCount,
      rate,
    };
  }

  async #runRound(
    frontEnd: MeasuredFrontEnd,
    plan: RoundPlan,
    isShown = false,
  ): Promise<CustomerLatencies> {
    const { context, settings } = this.#options;
    const { chance, seed, visitsMax, seconds, rate } = plan;
    const { interrupted } = context;
    const startMs = performance.now();
    const endMs = seconds === undefined ? undefined : startMs + seconds * 1_000;
    const pace = new LoadRatePacer({ startMs, visitsMax, endMs, rate, interrupted });

    const show = (): void => this.#showProgress(frontEnd, plan, pace.begun, startMs);
    const timer = isShown ? setInterval(show, limits.progressPeriodMs) : undefined;
    try {
      const { store, toys, clientHistory } = frontEnd;
      const customers = { clients: settings.clients, chance, quantity: 1, seed };
      return await runLoadTestCustomers({ ...customers, store, toys, pace, clientHistory, interrupted });
    } finally {
      clearInterval(timer);
      if (isShown) show();
    }
  }

  #showProgress({ cache }: MeasuredFrontEnd, plan: RoundPlan, visits: number, startMs: number): void {
    const { context, settings, frontEnds } = this.#options;
    const tookS = (performance.now() - startMs) / 1_000;
    const timeShare = plan.seconds === undefined ? 0 : tookS / plan.seconds;
    const roundShare = Math.min(1, Math.max(timeShare, visits / plan.visitsMax));
    const allRounds = settings.chances.length * frontEnds.length * this.#roundCount;

    const perS = Math.round(visits / tookS).toLocaleString('en');
    const text = `p ${plan.chance}, cache ${cache}: ${perS} lookups/s`;
    context.progress((this.#roundsDone + roundShare) / allRounds, text);
  }

  #warnIfCutShort({ lookups }: CustomerLatencies): void {
    const { context, settings } = this.#options;
    if (settings.seconds === undefined || lookups.count < this.#visitsMax) return;

    const count = lookups.count.toLocaleString('en');
    context.complain(`This part ended after ${count} lookups, to bound memory. For longer, use --rate.`);
  }
}

function newPhase(frontEnd: MeasuredFrontEnd): PhaseInProgress {
  return { frontEnd, total: emptyCustomerLatencies(), rounds: [] };
}

function rotated<Item>(items: readonly Item[], steps: number): Item[] {
  const first = steps % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}

function addLatencies(total: CustomerLatencies, round: CustomerLatencies): void {
  for (const kind of ['lookups', 'hits', 'misses', 'orders', 'queries'] as const) {
    for (const { startMs, latencyMs } of round[kind]) total[kind].add(startMs, latencyMs);
  }
  total.soldOut += round.soldOut;
}

function summaryOf({ lookups, orders, queries }: CustomerLatencies): RoundSummary {
  return { lookups: lookups.summary, orders: orders.summary, queries: queries.summary };
}
