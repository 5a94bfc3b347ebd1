import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import type { DelayedCallCounts } from '../service-a/delayed-calls.ts';
import type { CallProtocol } from '../service-b/via.ts';
import { delayedCallsOf, drawEcho, ownDelayOf, recallEcho } from './picture.ts';

const delayS = 3;
const setDelayTimeoutMs = 10_000;
const lateCallsWaitMaxMs = 10_000;
const protocolNames: Readonly<Record<CallProtocol, string>> = { http: 'HTTP', grpc: 'gRPC' };
const noResponse = 'none';
const callFile = new URL('../service-b/call-a.ts', import.meta.url);

interface CallResult {
  readonly text: string;
  /** Why B refused, or `none`. */
  readonly error: string;
}

/** Slows and kills A, and shows what B's client gets. */
export class EchoExperiment implements Experiment {
  readonly #context: ExperimentContext;
  readonly #lastResponses: Record<string, string> = {};
  #hasSlowedA = false;

  readonly steps: readonly CheckedExperimentStep[] = [
    {
      label: 'Call A through B',
      expectation: 'B calls A over HTTP and then over gRPC. Both calls get 200.',
      keyRow: 'responds 200 to echo-b',
      findBlocker: async () => (await this.#requireRunningA()) ?? this.#requireNoDelay(),
      run: () => this.#callBothWays('none'),
    },
    {
      label: 'Slow A down, and call again',
      expectation:
        `A gets each call, and waits ${delayS} s before it responds. Meanwhile B may try another instance ` +
        'too. It gives up after one second, and responds 503. A finishes the calls all the same.',
      keyRow: 'waiting for',
      findBlocker: () => this.#requireRunningA(),
      run: () => this.#callSlowA(),
    },
    {
      label: 'End the delay, kill A, and call again',
      expectation: 'B responds 503 at once, because there is nothing to wait for. B itself stays healthy.',
      keyRow: 'responds 503',
      findBlocker: () => this.#requireRunningA(),
      run: async () => {
        await this.#speedUp();
        await this.#kill();
        return this.#callBothWays('Provider is down or unreachable');
      },
    },
    {
      label: 'Start A, and call again',
      expectation: 'The calls succeed again, and B did nothing to recover.',
      keyRow: 'responds 200 to echo-b',
      findBlocker: async () =>
        (await this.#delaysOfA()).length > 0 ? { text: 'A runs already.', pressFirst: 3 } : undefined,
      run: async () => {
        await this.#start();
        return this.#callBothWays('none');
      },
    },
  ];

  readonly controls: Experiment['controls'] = {
    'Call B': [
      { label: 'Over HTTP', run: async () => (await this.#call('http')).text },
      { label: 'Over gRPC', run: async () => (await this.#call('grpc')).text },
    ],
    'Service A': [
      { label: 'Slow down', run: () => this.#slowDown() },
      { label: 'Speed up', run: () => this.#speedUp() },
      { label: 'Kill', run: () => this.#kill() },
      { label: 'Start', run: () => this.#start() },
    ],
  };

  readonly code: ExperimentCode = {
    files: [
      { file: callFile, summary: 'B gives every call to A a timeout.' },
      {
        file: new URL('../service-b/service.ts', import.meta.url),
        summary: 'B turns a failed call into a 503, and goes on.',
      },
    ],
    change: {
      file: callFile,
      from: 'callTimeoutMs = 1_000',
      to: 'callTimeoutMs = 60_000',
      restart: 'echo-b',
      effect: 'In step 2, B no longer gives up. It becomes as slow as A, and so does its client.',
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
  }

  observe(): Promise<ExperimentPicture> {
    return drawEcho(this.#context, this.#lastResponses);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallEcho(this.#context, moment);
  }

  clientStates(): Record<string, unknown> {
    return { You: this.#lastResponses };
  }

  /** Also ends a delay that `holdfast echo delay` has set. */
  async heal(): Promise<void> {
    await this.#speedUp();
  }

  async close(): Promise<void> {
    if (this.#hasSlowedA) await this.#speedUp();
  }

  /** Resolves to the delay in seconds of each instance that responds. */
  async #delaysOfA(): Promise<number[]> {
    const instances = this.#context.instancesOf('echo-a');
    const delays = await Promise.all(instances.map((each) => ownDelayOf(each, this.#context)));
    return delays.filter((seconds) => seconds !== undefined);
  }

  async #requireRunningA(): Promise<StepBlocker | undefined> {
    return (await this.#delaysOfA()).length > 0 ? undefined : { text: 'A is down.', pressFirst: 4 };
  }

  async #requireNoDelay(): Promise<StepBlocker | undefined> {
    const seconds = (await this.#delaysOfA()).find((each) => each > 0);
    if (seconds === undefined) return undefined;
    return { text: `A has a delay of ${seconds} s. Press "Speed up", or run: npx holdfast echo delay 0` };
  }

  async #call(via: CallProtocol): Promise<CallResult> {
    const url = `${this.#context.addressOf('echo-b')}/call-echo?msg=hello&via=${via}`;
    const says = `asks {to} to call A over ${protocolNames[via]}`;
    this.#lastResponses[protocolNames[via]] = noResponse;
    const { status, body, tookMs } = await this.#context.send<{ error: string }>({ url, says });

    const summary = `${status} in ${tookMs} ms`;
    this.#lastResponses[protocolNames[via]] = summary;
    return {
      text: `${protocolNames[via]}: ${summary}${body.error ? `, "${body.error}"` : ''}.`,
      error: status === 200 ? 'none' : String(body.error),
    };
  }

  async #callBothWays(expectedError: string): Promise<StepObservation> {
    for (const name of Object.values(protocolNames)) this.#lastResponses[name] = noResponse;
    const calls = [await this.#call('http'), await this.#call('grpc')];

    const health = await this.#context.send({
      url: `${this.#context.addressOf('echo-b')}/health`,
      explain: (status) => (status === 200 ? 'B itself is healthy' : undefined),
    });
    return {
      text: `${calls.map(({ text }) => text).join(' ')} B's health check: ${health.status}.`,
      isAsExpected: calls.every(({ error }) => error === expectedError) && health.status === 200,
    };
  }

  /** Lasts until A has finished the calls too, so that the replay has their end. */
  async #callSlowA(): Promise<StepObservation> {
    await this.#slowDown();
    const lateBefore = this.#countDelayedCalls('late');
    const calls = await this.#callBothWays('Request timed out');
    if (!calls.isAsExpected) return calls;

    const haveEnded = async (): Promise<boolean> => this.#countDelayedCalls('waiting') === 0;
    await this.#context.waitFor('A to finish its calls', haveEnded, lateCallsWaitMaxMs);
    const lateCount = this.#countDelayedCalls('late') - lateBefore;
    if (lateCount <= 0) return { text: `${calls.text} A finished no call late.`, isAsExpected: false };

    const lesson = `A still finished the calls, ${lateCount} in all: a call that timed out may still run.`;
    return { text: `${calls.text} ${lesson}`, isAsExpected: true };
  }

  #countDelayedCalls(kind: keyof DelayedCallCounts): number {
    const { instancesOf, present } = this.#context;
    return instancesOf('echo-a').reduce((sum, { name }) => sum + delayedCallsOf(name, present)[kind], 0);
  }

  async #slowDown(): Promise<string> {
    this.#hasSlowedA = true;
    await this.#setDelay(delayS);
    return `A now waits ${delayS} s before each response.`;
  }

  async #speedUp(): Promise<string> {
    await this.#setDelay(0);
    this.#hasSlowedA = false;
    return 'A has no delay.';
  }

  /** Does what `holdfast echo delay` does. It does not use `send`, which would show the cluster key. */
  async #setDelay(seconds: number): Promise<void> {
    const { clusterKey, instancesOf } = this.#context;
    for (const instance of instancesOf('echo-a')) {
      const current = await ownDelayOf(instance, this.#context);
      if (current === undefined || current === seconds) continue;

      const response = await fetch(`${instance.address}/delay`, {
        method: 'PUT',
        headers: { 'x-holdfast-key': clusterKey, 'content-type': 'application/json' },
        body: JSON.stringify({ seconds }),
        signal: AbortSignal.timeout(setDelayTimeoutMs),
      });
      if (!response.ok) throw new Error(`${instance.name} refused the delay with ${response.status}.`);
    }
  }

  async #kill(): Promise<string> {
    await this.#context.act('kill', 'echo-a');
    return 'A is down.';
  }

  async #start(): Promise<string> {
    await this.#context.act('start', 'echo-a');
    return 'A runs.';
  }
}
