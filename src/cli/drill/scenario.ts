import { AsyncLocalStorage } from 'node:async_hooks';
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { describeError, Prng } from '../../foundation/std/index.ts';
import { gatewayRoutedServiceNames, loadScenario } from '../../operations/scenario/index.ts';
import {
  type Clients,
  type DrillContext,
  dataVariables,
  type ScenarioSource,
  type Topology,
} from '../../operations/topology/index.ts';
import {
  type AnyTables,
  type Database,
  type DatabasePlace,
  databasePlace,
  openDatabase,
} from '../../storage/database/index.ts';
import {
  CallOutcomeCounter,
  createScenarioClient,
  fetchAndRecordOutcome,
  type Scenario,
  type Simulated,
  simulateLimits,
} from '../../verification/simulate/index.ts';
import { DevelopmentPostgres, hasDevelopmentDatabase } from '../development-postgres.ts';
import { processSpecsByService } from '../service-specs.ts';
import { limits } from './limits.ts';

const unsupported = (what: string) => (): never => {
  throw new Error(`A drill runs real processes, so the scenario cannot use ${what}.`);
};

/**
 * Runs the scenario's workload repeatedly during a drill. Afterwards the invariant must hold for each of
 * those runs.
 */
export async function startScenarioDrillClients(
  source: ScenarioSource,
  topology: Topology,
  context: DrillContext,
  databaseUrls?: Readonly<Record<string, string>>,
): Promise<Clients> {
  const scenario = await loadScenario(source);
  if (scenario.workload === undefined || scenario.invariant === undefined)
    throw new Error('The scenario has no workload and invariant.');
  const { workload, invariant, externals, settleMs = simulateLimits.settleMs } = scenario as Scenario;
  if (externals !== undefined) unsupported('externals: they would call the real APIs')();

  const outcomes = new CallOutcomeCounter(({ operation, startMs, error, isRefusal }) =>
    context.record({ client: operation, startMs, error: isRefusal ? undefined : error }),
  );
  const databases = await openDatabases(topology, context, databaseUrls);
  const { close, ...calls } = createScenarioClient(
    context.registries,
    { ...context, routed: gatewayRoutedServiceNames(topology) },
    outcomes,
  );

  const unprepared: Simulated = {
    ...calls,
    address: context.addressOf,
    database: (name) =>
      (databases.get(name) ?? unsupported(`the database of ${name}, which was not found`)()) as never,
    random: new Prng(randomInt(2 ** 31)),
    sleep: (delayMs) => setTimeout(delayMs),
    received: unsupported('received'),
    mails: unsupported('mails'),
    skip: unsupported('skip'),
  };
  const simulated = { ...unprepared, given: await scenario.setup?.(unprepared) };

  const results: unknown[] = [];
  const thrown: string[] = [];
  let isStopped = false;
  const running = withRecordedFetch(outcomes, async () => {
    while (!isStopped) {
      await (async () => results.push(await workload(simulated)))().catch((error) =>
        thrown.push(describeError(error)),
      );
      await setTimeout(limits.roundPauseMs);
    }
  });

  return {
    async stop() {
      isStopped = true;
      await running;
      outcomes.isRecording = false;
    },
    async check() {
      const nothing = scenario.allowOnlyErrors ? undefined : outcomes.onlyError;
      const problems = [
        ...new Set(thrown),
        ...(nothing === undefined ? [] : [`Every call failed, most often ${nothing}`]),
      ];
      const checks = results.map((result) => async () => invariant({ ...simulated, result }));
      return [
        { name: 'workload', counterExample: problems },
        { name: 'invariant', counterExample: await violationOf(checks, settleMs) },
      ];
    },
    async cleanUp() {
      await Promise.all([close(), ...[...databases.values()].map((database) => database.destroy())]);
    },
  };
}

/** Each check has until `settleMs` from now to pass, because recovery may still be going on. */
async function violationOf(
  checks: readonly (() => Promise<unknown>)[],
  settleMs: number,
): Promise<string[]> {
  const endMs = performance.now() + Math.min(settleMs, limits.checksMaxMs / 2);
  for (const check of checks) {
    for (;;) {
      const problem = await check().then(
        (held) => (held === false ? 'The invariant returned false.' : undefined),
        describeError,
      );
      if (problem === undefined) break;
      if (performance.now() > endMs) return problem.split('\n');
      await setTimeout(limits.pollMs);
    }
  }
  return [];
}

/** Records the outcomes of `fetch` calls made by `work`, but not those of the drill's own requests. */
async function withRecordedFetch(outcomes: CallOutcomeCounter, work: () => Promise<void>): Promise<void> {
  const { fetch } = globalThis;
  const inWork = new AsyncLocalStorage<true>();
  globalThis.fetch = (...args) =>
    inWork.getStore() ? fetchAndRecordOutcome(outcomes, fetch, ...args) : fetch(...args);
  await inWork.run(true, work).finally(() => {
    globalThis.fetch = fetch;
  });
}

async function openDatabases(
  topology: Topology,
  context: DrillContext,
  urls: Readonly<Record<string, string>> | undefined,
): Promise<Map<string, Database<AnyTables>>> {
  const places = urls
    ? Object.entries(urls).map(([service, url]) => [service, { url }] as const)
    : await findDatabases(topology, context);
  const databases = new Map<string, Database<AnyTables>>();
  for (const [service, place] of places)
    databases.set(
      service,
      await openDatabase(place, { service, host: nodeHost({ faultsAllowed: false }) }),
    );
  return databases;
}

/** Finds the databases where the services of the running `up` have them. */
async function findDatabases(
  topology: Topology,
  { dataFolder }: DrillContext,
): Promise<Map<string, DatabasePlace>> {
  const databases = new Map<string, DatabasePlace>();
  for (const spec of (await processSpecsByService(topology.processes, dataFolder)).values()) {
    const env = { ...process.env, ...spec.env, ...dataVariables(spec, dataFolder) };
    if (!env.DATABASE_URL && hasDevelopmentDatabase(dataFolder, spec.service))
      Object.assign(env, await new DevelopmentPostgres(dataFolder, 'db').variablesOf(spec.service));

    const place = databasePlace(spec.service, env);
    if ('url' in place || existsSync(place.file)) databases.set(spec.service, place);
  }
  return databases;
}
