import type { Api, Client } from '../../../application/api/index.ts';
import { checkOptions, type KnownOptions, type Prng } from '../../../foundation/std/index.ts';
import type { Calls } from '../../../network/calls/index.ts';
import type { AnyTables, Database } from '../../../storage/database/index.ts';
import type { AcceptList } from '../findings/acceptance.ts';
import type { ReceivedMail } from '../stores/smtp/mail.ts';
import type { External, ReceivedRequest } from '../world/externals.ts';
import type { FaultKind } from '../world/world.ts';

/** The interface through which a workload and an invariant use the simulated system. */
export interface Simulated {
  /** A typed client. Its calls can fail while faults are injected, and may name a `user`. */
  client<A extends Api>(api: A): Client<A>;
  readonly request: Calls['request'];
  /** The base URL of a service or of the `gateway`, for `fetch` and `WebSocket`. */
  address(service: string): string;
  /** Direct access to a service's database. No faults are injected into this access. */
  database<Tables = AnyTables>(service: string): Database<Tables>;
  /** The requests that the mock of this origin has handled. */
  received(origin: string): readonly ReceivedRequest[];
  /** The mails that the mock SMTP server has accepted. */
  mails(): readonly ReceivedMail[];
  /** What the scenario's `setup` returned. */
  // biome-ignore lint/suspicious/noExplicitAny: each scenario has values of its own
  readonly given?: any;
  /** Seeded random numbers. */
  readonly random: Prng;
  /** Lets time pass. */
  sleep(delayMs: number): Promise<void>;
  /**
   * Moves all wall clocks forward at once, to trigger timers that are days away. It is not available in a
   * drill.
   */
  skip(byMs: number): void;
}

/** A workload, and what must be true after it. */
export interface Scenario<Result = unknown> extends ScenarioSettings {
  /** Uses the services while faults are injected. It fails the run by throwing. */
  workload(simulated: Simulated): Result | Promise<Result>;
  /**
   * Must hold once the faults have ended and the services are idle. It fails by throwing or returning false.
   */
  invariant(simulated: Simulated & { readonly result: Result }): unknown;
}

export interface ScenarioSettings {
  /**
   * Creates data that calls cannot create. It runs after each start of the system, without faults. Generated
   * calls use the returned values for input fields of the same name. If the result has `callers`, a list of
   * `Caller`, the calls are made as those users.
   */
  readonly setup?: ((simulated: Simulated) => unknown) | undefined;
  /** What exploration does not compare: `[service.]table[.column]`, or the host of an external API. */
  readonly ignore?: readonly string[] | undefined;
  /** The accepted findings by id, each with a reason, or with `{ reason, harm }` so that worse harm fails. */
  readonly accept?: AcceptList | undefined;
  /** Mocks of external APIs, by origin. Faults are injected into them too. */
  readonly externals?: Readonly<Record<string, External>> | undefined;
  /** The kinds of faults to choose from; all by default. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** How long the invariant may take to become true; 120 s by default. */
  readonly settleMs?: number | undefined;
  /** Lets a run pass in which every call of the workload ends in an unexpected error. */
  readonly allowOnlyErrors?: boolean | undefined;
  /** Users for generated calls, as `authenticate` would return them, besides those who sign up. */
  readonly users?:
    | readonly { readonly id: string | number; readonly [field: string]: unknown }[]
    | undefined;
  /** Environment variables for all simulated services. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Services of the config that are not simulated. */
  readonly without?: readonly string[] | undefined;
}

export const scenarioOptions: KnownOptions<Scenario> = {
  setup: true,
  workload: true,
  invariant: true,
  ignore: true,
  accept: true,
  externals: true,
  faults: true,
  settleMs: true,
  allowOnlyErrors: true,
  users: true,
  env: true,
  without: true,
};

/**
 * Describes a scenario for `holdfast simulate` and `holdfast drill`. The argument is returned unchanged.
 *
 * @example
 * export default defineScenario({
 *   workload: ({ client }) => Promise.allSettled([client(Orders).place(order)]),
 *   async invariant({ database }) {
 *     assert.ok((await database('payments').selectFrom('charges').selectAll().execute()).length <= 1);
 *   },
 * });
 */
export function defineScenario<Result>(scenario: Scenario<Result>): Scenario<Result>;
/**
 * Without an invariant, the workload's calls are explored: faults are injected at each fault point of each
 * call.
 */
export function defineScenario<Result>(
  scenario: Omit<Scenario<Result>, 'invariant'>,
): Omit<Scenario<Result>, 'invariant'>;
/** Without a workload and an invariant, calls are generated from the contracts. */
export function defineScenario(settings: ScenarioSettings): ScenarioSettings;
export function defineScenario(scenario: ScenarioSettings): ScenarioSettings {
  checkOptions('A scenario', scenario, scenarioOptions);
  return scenario;
}
