import type { Experiment, ExperimentContext, ExperimentPicture, ExperimentStep } from 'holdfast/topology';
import type { CallProtocol } from '../service-b/via.ts';

const delayS = 3;
const shownLogLines = 4;
const protocolNames: Readonly<Record<CallProtocol, string>> = { http: 'HTTP', grpc: 'gRPC' };

/** Slows and stops A, and shows what B's client gets. */
export class EchoExperiment implements Experiment {
  readonly #context: ExperimentContext;
  readonly #lastResponses: Record<string, string> = {};

  readonly steps: readonly ExperimentStep[] = [
    {
      label: 'Call A through B',
      expectation:
        'B calls A over HTTP and then over gRPC. Both calls get 200, and both services log them.',
      run: () => this.#callBothWays(),
    },
    {
      label: 'Slow A down, and call again',
      expectation: `A call now needs ${delayS} s to reach A. B gives up after one second, and responds 503.`,
      run: () => this.#slowDown().then(() => this.#callBothWays()),
    },
    {
      label: 'Stop A, and call again',
      expectation: 'B responds 503 at once, because there is nothing to wait for. B itself stays healthy.',
      run: () => this.#stop().then(() => this.#callBothWays()),
    },
    {
      label: 'Start A, and call again',
      expectation:
        'The calls succeed again. B has the same process id (pid) as before: it never restarted.',
      run: () => this.#start().then(() => this.#callBothWays()),
    },
  ];

  readonly controls: Experiment['controls'] = {
    'Call B': [
      { label: 'Over HTTP', run: () => this.#call('http') },
      { label: 'Over gRPC', run: () => this.#call('grpc') },
    ],
    'Service A': [
      { label: 'Slow down', run: () => this.#slowDown() },
      { label: 'Stop', run: () => this.#stop() },
      { label: 'Start', run: () => this.#start() },
    ],
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
  }

  async observe(): Promise<ExperimentPicture> {
    const { instancesOf, faults, readLog } = this.#context;
    const callers = instancesOf('echo-b').map(({ name }) => ({ name }));
    const providers = instancesOf('echo-a').map(({ name }) => ({ name }));

    const links = callers.flatMap(({ name: caller }) => [
      { from: 'You', to: caller },
      ...providers.map(({ name }) => ({ from: caller, to: name, fault: faults[caller] && `+${delayS} s` })),
    ]);
    return {
      rows: [[{ name: 'You', facts: this.#lastResponses }], callers, providers],
      links,
      caption: 'B is echo-b, and A is echo-a. B may call any instance of A.',
      lists: {
        "B's log": (await readLog('echo-b')).slice(-shownLogLines),
        "A's log": (await readLog('echo-a')).slice(-shownLogLines),
      },
    };
  }

  async #call(via: CallProtocol): Promise<string> {
    const url = `${this.#context.addressOf('echo-b')}/call-echo?msg=hello&via=${via}`;
    const { status, body, tookMs } = await this.#context.send<{ error: string }>({ url });

    const summary = `${status} in ${tookMs} ms`;
    this.#lastResponses[protocolNames[via]] = summary;
    return `${protocolNames[via]}: ${summary}${body.error ? `, "${body.error}"` : ''}.`;
  }

  async #callBothWays(): Promise<string> {
    const overHttp = await this.#call('http');
    const overGrpc = await this.#call('grpc');
    const health = await this.#context.send({ url: `${this.#context.addressOf('echo-b')}/health` });
    return `${overHttp} ${overGrpc} B's health check: ${health.status}.`;
  }

  /** A's own `/delay` would outlast the page, whereas a fault ends with the drill. */
  async #slowDown(): Promise<string> {
    const delay = { kind: 'call', service: 'echo-a', delayMs: delayS * 1_000 } as const;
    const callers = this.#context.instancesOf('echo-b');
    await this.#context.impose(Object.fromEntries(callers.map(({ name }) => [name, [delay]])));
    return `Each call to A now takes ${delayS} s longer.`;
  }

  async #stop(): Promise<string> {
    await this.#context.impose({});
    await this.#context.act('stop', 'echo-a');
    return 'A is stopped.';
  }

  async #start(): Promise<string> {
    await this.#context.impose({});
    await this.#context.act('start', 'echo-a');
    return 'A runs at full speed.';
  }
}
