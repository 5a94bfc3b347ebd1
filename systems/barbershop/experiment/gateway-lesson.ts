import { setTimeout } from 'node:timers/promises';
import type { Fault } from 'holdfast/host';
import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  RunningInstance,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import { closeBreakers, describeOpenBreaker, readOpenBreakers } from './gateway-breakers.ts';
import { drawGateway, readUpstream, recallGateway, service } from './gateway-picture.ts';

const breakerFile = 'src/network/calls/core/breaker.ts';
const breakerWaitMaxMs = 30_000;
const shownRequestsMax = 50;

interface StatusResult {
  readonly status: number;
  readonly tookMs: number;
  /** The instance that responded, if one did. */
  readonly instance: string | undefined;
  readonly isTooBusy: boolean;
}

/** Sends requests through the gateway while one instance behind it is slow or broken. */
export class GatewayLesson implements Experiment {
  readonly steps: readonly CheckedExperimentStep[];
  readonly controls: Experiment['controls'];
  readonly #context: ExperimentContext;
  readonly #instances: readonly RunningInstance[];
  /** The instance that the steps disturb. */
  readonly #victim: string;
  #lastResults: readonly StatusResult[] = [];

  readonly code: ExperimentCode = {
    files: [
      { file: breakerFile, summary: 'The three states of a circuit breaker.' },
      { file: 'src/network/calls/core/balance/round-robin.ts', summary: 'Which instance is next.' },
    ],
    change: {
      file: breakerFile,
      from: "if (this.state === 'closed' || this.isProbing) return false;",
      to: 'return false;',
      restart: 'gateway',
      effect: 'No request is used as a probe. In step 6 the breaker of a healthy instance stays open.',
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
    this.#instances = context.instancesOf(service);
    this.#victim = must(this.#instances[0], `an instance of ${service}`).name;
    this.steps = this.#makeSteps();
    this.controls = {
      Send: [{ label: 'Four requests', run: async () => this.#summaryOf(await this.#sendInTurn(4)) }],
      [`Calls to ${this.#victim}`]: [
        {
          label: 'Delay',
          run: () => this.#disturb({ delayMs: 5_000 }).then(() => 'They take 5 s longer.'),
        },
        { label: 'Lose', run: () => this.#disturb({ drop: true }).then(() => 'They are lost.') },
        { label: 'Mend', run: () => context.impose({}).then(() => 'This page no longer disturbs them.') },
      ],
    };
  }

  observe(): Promise<ExperimentPicture> {
    return drawGateway(this.#context, this.#lastResults);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallGateway(this.#context, moment);
  }

  #makeSteps(): CheckedExperimentStep[] {
    const victim = this.#victim;
    return [
      {
        label: 'Send six requests',
        expectation: 'The gateway gives them to the instances in turn. That is round-robin.',
        keyRow: `to ${service}-2`,
        ...this.#fromClosedBreakers(() => this.#showRoundRobin()),
      },
      {
        label: 'Send many at once',
        expectation:
          'All succeed. An instance gets more than five in a second, so the gateway logs an alert.',
        keyRow: 'logs an alert',
        ...this.#fromClosedBreakers(() => this.#showLoadAlert()),
      },
      {
        label: `Slow ${victim} down for two requests`,
        expectation: `The request to ${victim} times out after 2 s, and is retried at another instance.`,
        keyRow: 'gives up waiting',
        ...this.#fromClosedBreakers(() => this.#showRetry()),
      },
      {
        label: 'Send more than the instances can take',
        expectation:
          'In this step a request takes 1.5 s. Each instance gets ten, and the two that are left get 503.',
        keyRow: 'is at its limit',
        ...this.#fromClosedBreakers(() => this.#showTaskLimit()),
      },
      {
        label: `Break ${victim}`,
        expectation:
          'Its calls fail and are retried, so you notice nothing. After several failures, its breaker ' +
          'opens. With TRIP_AFTER_FAILURES=1, as under --lab, one is enough.',
        keyRow: 'opens its circuit breaker',
        ...this.#fromClosedBreakers(() => this.#showOpening()),
      },
      {
        label: `Mend ${victim}`,
        expectation:
          'After some seconds one request goes there as a probe. It succeeds, and the breaker closes.',
        keyRow: 'closes its circuit breaker',
        findBlocker: async () =>
          (await this.#isBreakerOpen())
            ? undefined
            : { text: `The breaker of ${victim} is closed.`, pressFirst: 5 },
        run: () => this.#showClosing(),
      },
    ];
  }

  /** A breaker can be open without a fault, after a timeout. The step then first lets it close. */
  #fromClosedBreakers(
    show: () => Promise<StepObservation>,
  ): Pick<CheckedExperimentStep, 'findBlocker' | 'run'> {
    return {
      findBlocker: () => this.#requireUsableInstances(),
      run: async () => {
        const open = await closeBreakers(this.#context, () => this.#send({ isRoutine: true }));
        return open === undefined ? show() : { text: describeOpenBreaker(open), isAsExpected: false };
      },
    };
  }

  async #requireUsableInstances(): Promise<StepBlocker | undefined> {
    if (this.#instances.length < 2) return { text: `The config needs two instances of ${service}.` };

    const isBroken = this.#context.faults.gateway !== undefined && (await this.#isBreakerOpen());
    return isBroken ? { text: `The breaker of ${this.#victim} is open.`, pressFirst: 6 } : undefined;
  }

  async #showRoundRobin(): Promise<StepObservation> {
    const turns = (await this.#sendInTurn(6)).map(({ instance }) => instance ?? 'no instance');
    const { length } = this.#instances;
    const takeTurns = turns.every((name, index) => index < length || name === turns[index - length]);
    const areAllUsed = this.#instances.every(({ name }) => turns.includes(name));
    return { text: `They went to ${turns.join(', ')}.`, isAsExpected: takeTurns && areAllUsed };
  }

  async #showLoadAlert(): Promise<StepObservation> {
    const { readLog, waitFor } = this.#context;
    const alerts = async (): Promise<string[]> =>
      (await readLog('gateway')).filter((line) => line.includes(`ALERT: Load on ${service}`));

    // The gateway logs at most one alert a second for an instance.
    await setTimeout(1_000);
    const earlier = await alerts();
    const results = await this.#sendAtOnce(7 * this.#instances.length);
    const findAlert = async (): Promise<string | undefined> =>
      (await alerts()).find((line) => !earlier.includes(line));
    const alert = await waitFor("an alert in the gateway's log", findAlert, 3_000).catch(() => undefined);

    const logged = alert === undefined ? ' no alert' : `: "${/ALERT[^"]*/.exec(alert)?.[0]}"`;
    const text = `${this.#summaryOf(results)} The gateway logged${logged}.`;
    const isAsExpected = results.every(isSuccess) && alert !== undefined;
    return withAssumedSettings(
      { text, isAsExpected },
      'LOAD_THRESHOLD_PER_S_PER_SERVICE',
      'TASK_LIMIT_PER_SERVICE',
    );
  }

  async #showRetry(): Promise<StepObservation> {
    const delay: Fault = { kind: 'call', instance: this.#victim, delayMs: 5_000 };
    const results = await this.#with(delay, () => this.#sendAtOnce(this.#instances.length));
    const slowestMs = Math.max(...results.map(({ tookMs }) => tookMs));
    const isRetried = slowestMs >= 1_900 && results.every(({ instance }) => instance !== this.#victim);

    const remark = (await this.#isBreakerOpen())
      ? ` The breaker of ${this.#victim} has opened, as it does at once with TRIP_AFTER_FAILURES=1. ` +
        'The next step waits for it to close.'
      : '';
    const text = `${this.#summaryOf(results)} The slowest took ${slowestMs} ms.${remark}`;
    const isAsExpected = results.every(isSuccess) && isRetried;
    return withAssumedSettings({ text, isAsExpected }, 'TIMEOUT_MS', 'MAX_FAILURES');
  }

  async #showTaskLimit(): Promise<StepObservation> {
    const capacity = ((await readUpstream(this.#context))?.inFlightMax ?? 0) * this.#instances.length;
    if (capacity > shownRequestsMax) {
      throw new Error(`TASK_LIMIT_PER_SERVICE allows ${capacity} requests in all, too many to show.`);
    }

    const delay: Fault = { kind: 'call', service, delayMs: 1_500 };
    const results = await this.#with(delay, () => this.#sendAtOnce(capacity + 2));
    const refusedCount = results.filter(({ isTooBusy }) => isTooBusy).length;
    const text = `${this.#summaryOf(results)} ${refusedCount} were refused as too busy.`;
    const isAsExpected = refusedCount === 2 && results.filter(isSuccess).length === capacity;
    return withAssumedSettings({ text, isAsExpected }, 'TIMEOUT_MS');
  }

  async #showOpening(): Promise<StepObservation> {
    await this.#disturb({ drop: true });
    const results: StatusResult[] = [];
    this.#lastResults = results;
    const sendAndLook = async (): Promise<boolean> => {
      results.push(await this.#send());
      return this.#isBreakerOpen();
    };
    await this.#context.waitFor(`the breaker of ${this.#victim} to open`, sendAndLook, breakerWaitMaxMs);

    const text = `${this.#summaryOf(results)} The breaker of ${this.#victim} is open.`;
    return withAssumedSettings({ text, isAsExpected: results.every(isSuccess) }, 'MAX_FAILURES');
  }

  async #showClosing(): Promise<StepObservation> {
    await this.#context.impose({});
    const results: StatusResult[] = [];
    this.#lastResults = results;
    const open = await closeBreakers(this.#context, async () => results.push(await this.#send()));

    const state =
      open === undefined ? `The breaker of ${this.#victim} is closed.` : describeOpenBreaker(open);
    return {
      text: results.length > 0 ? `${this.#summaryOf(results)} ${state}` : state,
      isAsExpected: open === undefined && results.every(isSuccess),
    };
  }

  #disturb(how: { readonly delayMs?: number; readonly drop?: boolean }): Promise<void> {
    return this.#context.impose({ gateway: [{ kind: 'call', instance: this.#victim, ...how }] });
  }

  /** Adds a fault for the time of `work`, and keeps those that this page had imposed before. */
  async #with<Result>(fault: Fault, work: () => Promise<Result>): Promise<Result> {
    const { faults, impose } = this.#context;
    await impose({ gateway: [...(faults.gateway ?? []), fault] });
    try {
      return await work();
    } finally {
      // "Heal everything" may have ended all faults meanwhile.
      if (this.#context.faults.gateway !== undefined) await impose(faults);
    }
  }

  async #send({ isRoutine = false } = {}): Promise<StatusResult> {
    const { status, body, tookMs } = await this.#context.send<{ message: string; detail: string }>({
      url: `${this.#context.addressOf('gateway')}/${service}/utilities/status`,
      says: 'sends a request to {to}',
      isRoutine,
    });
    const responder = this.#instances.find(({ address }) =>
      body.message?.includes(`:${new URL(address).port} `),
    );
    return {
      status,
      tookMs,
      instance: responder?.name,
      isTooBusy: body.detail?.includes('too busy') === true,
    };
  }

  async #sendInTurn(count: number): Promise<StatusResult[]> {
    const results: StatusResult[] = [];
    this.#lastResults = results;
    while (results.length < count) results.push(await this.#send());
    return results;
  }

  async #sendAtOnce(count: number): Promise<readonly StatusResult[]> {
    this.#lastResults = await Promise.all(Array.from({ length: count }, () => this.#send()));
    return this.#lastResults;
  }

  #summaryOf(results: readonly StatusResult[]): string {
    return `${results.filter(isSuccess).length} of ${results.length} requests succeeded.`;
  }

  async #isBreakerOpen(): Promise<boolean> {
    return (await readOpenBreakers(this.#context)).some(({ instance }) => instance === this.#victim);
  }
}

const isSuccess = ({ status }: StatusResult): boolean => status < 300;

/** The gateway does not report these settings, so a step that fails names those that it depends on. */
function withAssumedSettings(observation: StepObservation, ...names: readonly string[]): StepObservation {
  if (observation.isAsExpected) return observation;
  return {
    ...observation,
    text: `${observation.text} The step assumes the default ${names.join(' and ')}.`,
  };
}
