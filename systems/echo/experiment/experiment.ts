import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentPicture,
  StepObservation,
} from 'holdfast/topology';
import type { CallProtocol } from '../service-b/via.ts';
import { drawEcho, ownDelayOf } from './picture.ts';

const delayS = 3;
const protocolNames: Readonly<Record<CallProtocol, string>> = { http: 'HTTP', grpc: 'gRPC' };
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

  readonly steps: readonly CheckedExperimentStep[] = [
    {
      label: 'Call A through B',
      expectation: 'B calls A over HTTP and then over gRPC. Both calls get 200.',
      run: () => this.#callBothWays('none'),
    },
    {
      label: 'Slow A down, and call again',
      expectation:
        `A call now needs ${delayS} s to reach A. While it waits, B may try another instance too. ` +
        'It gives up after one second, and responds 503.',
      run: () => this.#slowDown().then(() => this.#callBothWays('Request timed out')),
    },
    {
      label: 'End the delay, kill A, and call again',
      expectation: 'B responds 503 at once, because there is nothing to wait for. B itself stays healthy.',
      run: async () => {
        await this.#speedUp();
        await this.#kill();
        return this.#callBothWays('Provider is down or unreachable');
      },
    },
    {
      label: 'Start A, and call again',
      expectation: 'The calls succeed again, and B did nothing to recover.',
      run: async () => {
        if (await this.#isARunning()) throw new Error('A runs already. Kill it first.');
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

  /** Ends a delay that `holdfast echo delay` has set. */
  async heal(): Promise<void> {
    for (const instance of this.#context.instancesOf('echo-a')) {
      if (!(await ownDelayOf(instance, this.#context))) continue;

      const headers = { 'x-holdfast-key': this.#context.clusterKey, 'content-type': 'application/json' };
      await fetch(`${instance.address}/delay`, { method: 'PUT', headers, body: '{"seconds":0}' });
    }
  }

  async #isARunning(): Promise<boolean> {
    const instances = this.#context.instancesOf('echo-a');
    const delays = await Promise.all(instances.map((each) => ownDelayOf(each, this.#context)));
    return delays.every((seconds) => seconds !== undefined);
  }

  async #call(via: CallProtocol): Promise<CallResult> {
    const url = `${this.#context.addressOf('echo-b')}/call-echo?msg=hello&via=${via}`;
    const { status, body, tookMs } = await this.#context.send<{ error: string }>({ url });

    const summary = `${status} in ${tookMs} ms`;
    this.#lastResponses[protocolNames[via]] = summary;
    return {
      text: `${protocolNames[via]}: ${summary}${body.error ? `, "${body.error}"` : ''}.`,
      error: status === 200 ? 'none' : String(body.error),
    };
  }

  async #callBothWays(expectedError: string): Promise<StepObservation> {
    const calls = [await this.#call('http'), await this.#call('grpc')];
    const health = await this.#context.send({ url: `${this.#context.addressOf('echo-b')}/health` });
    return {
      text: `${calls.map(({ text }) => text).join(' ')} B's health check: ${health.status}.`,
      isAsExpected: calls.every(({ error }) => error === expectedError) && health.status === 200,
    };
  }

  /** A's own `/delay` would outlast the page, whereas a fault ends with it. */
  async #slowDown(): Promise<string> {
    const delay = { kind: 'call', service: 'echo-a', delayMs: delayS * 1_000 } as const;
    const callers = this.#context.instancesOf('echo-b');
    await this.#context.impose(Object.fromEntries(callers.map(({ name }) => [name, [delay]])));
    return `Each call to A now takes ${delayS} s longer.`;
  }

  async #speedUp(): Promise<string> {
    await this.#context.impose({});
    return 'This page no longer delays the calls to A.';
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
