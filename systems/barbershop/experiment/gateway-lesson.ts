import { setTimeout } from 'node:timers/promises';
import type { Fault } from 'holdfast/host';
import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentPicture,
  RunningInstance,
  StepObservation,
} from 'holdfast/topology';
import { drawGateway, readUpstream, service } from './gateway-picture.ts';

const breakerFile = 'src/network/calls/core/breaker.ts';
const breakerWaitMaxMs = 30_000;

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

  #makeSteps(): CheckedExperimentStep[] {
    const victim = this.#victim;
    return [
      {
        label: 'Send six requests',
        expectation: 'The gateway gives them to the instances in turn. That is round-robin.',
        run: () => this.#showRoundRobin(),
      },
      {
        label: 'Send many at once',
        expectation:
          'All succeed. An instance gets more than five in a second, so the gateway logs an alert.',
        run: () => this.#showLoadAlert(),
      },
      {
        label: `Slow ${victim} down for two requests`,
        expectation: `The request to ${victim} times out after 2 s, and is retried at another instance.`,
        run: () => this.#showRetry(),
      },
      {
        label: 'Send more than the instances can take',
        expectation:
          'In this step a request takes 1.5 s. Each instance gets ten, and the two that are left get 503.',
        run: () => this.#showTaskLimit(),
      },
      {
        label: `Break ${victim}`,
        expectation:
          'Its calls fail and are retried, so you notice nothing. After several, its breaker opens.',
        run: () => this.#disturb({ drop: true }).then(() => this.#sendUntilBreakerIs('open', 0)),
      },
      {
        label: `Mend ${victim}`,
        expectation:
          'After some seconds one request goes there as a probe. It succeeds, and the breaker closes.',
        run: async () => {
          if ((await this.#breaker()) === 'closed') throw new Error(`Press "Break ${victim}" first.`);
          await this.#context.impose({});
          return this.#sendUntilBreakerIs('closed', 1_000);
        },
      },
    ];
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
    const alert = await waitFor("an alert in the gateway's log", findAlert, 3_000);

    return {
      text: `${this.#summaryOf(results)} The gateway logged: "${/ALERT[^"]*/.exec(alert)?.[0]}".`,
      isAsExpected: results.every(isSuccess),
    };
  }

  async #showRetry(): Promise<StepObservation> {
    const delay: Fault = { kind: 'call', instance: this.#victim, delayMs: 5_000 };
    const results = await this.#with(delay, () => this.#sendAtOnce(this.#instances.length));
    const slowestMs = Math.max(...results.map(({ tookMs }) => tookMs));
    const isRetried = slowestMs >= 1_900 && results.every(({ instance }) => instance !== this.#victim);
    return {
      text: `${this.#summaryOf(results)} The slowest took ${slowestMs} ms.`,
      isAsExpected: results.every(isSuccess) && isRetried,
    };
  }

  async #showTaskLimit(): Promise<StepObservation> {
    const capacity = ((await readUpstream(this.#context))?.inFlightMax ?? 0) * this.#instances.length;
    if (capacity > 50) throw new Error(`The task limit allows ${capacity} requests, too many to show.`);

    const delay: Fault = { kind: 'call', service, delayMs: 1_500 };
    const results = await this.#with(delay, () => this.#sendAtOnce(capacity + 2));
    const refusedCount = results.filter(({ isTooBusy }) => isTooBusy).length;
    return {
      text: `${this.#summaryOf(results)} ${refusedCount} were refused as too busy.`,
      isAsExpected: refusedCount === 2 && results.filter(isSuccess).length === capacity,
    };
  }

  async #sendUntilBreakerIs(state: 'open' | 'closed', pauseMs: number): Promise<StepObservation> {
    const results: StatusResult[] = [];
    this.#lastResults = results;
    const sendAndLook = async (): Promise<boolean> => {
      await setTimeout(pauseMs);
      results.push(await this.#send());
      return (await this.#breaker()) === state;
    };

    await this.#context.waitFor(
      `the breaker of ${this.#victim} to be ${state}`,
      sendAndLook,
      breakerWaitMaxMs,
    );
    return {
      text: `${this.#summaryOf(results)} The breaker of ${this.#victim} is ${state}.`,
      isAsExpected: results.every(isSuccess),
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

  async #send(): Promise<StatusResult> {
    const { status, body, tookMs } = await this.#context.send<{ message: string; detail: string }>({
      url: `${this.#context.addressOf('gateway')}/${service}/utilities/status`,
      says: 'sends a request to {to}',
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

  async #breaker(): Promise<string | undefined> {
    return (await readUpstream(this.#context))?.instances.find(({ id }) => id === this.#victim)?.breaker;
  }
}

const isSuccess = ({ status }: StatusResult): boolean => status < 300;
