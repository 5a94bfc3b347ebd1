import { type ChildProcess, spawn } from 'node:child_process';
import { must } from 'holdfast/std';
import { type MeasuredProcess, toMeasuredProcess } from '../measure/child.ts';
import type {
  InstanceReregistrationTime,
  LoadGeneratorCommand,
  TcpTrafficTotals,
  TimestampedInstanceVersion,
  WatcherObservationsResponse,
} from './messages.ts';

/** A load generator process that the benchmark controls. */
class LoadProcess {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly process: MeasuredProcess;
  #number = 0;
  #hasEnded = false;

  constructor(file: string, args: readonly string[]) {
    this.#child = spawn(process.execPath, [file, ...args], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.process = toMeasuredProcess(this.#child, 0);
    this.#child.on('message', (message) => {
      const { number, answer } = message as { readonly number: number; readonly answer: unknown };
      this.#waiting.get(number)?.resolve(answer);
      this.#waiting.delete(number);
    });
    this.#child.on('exit', () => {
      this.#hasEnded = true;
      for (const each of this.#waiting.values()) each.reject(tooEarly());
    });
  }

  ask(order: LoadGeneratorCommand): Promise<unknown> {
    if (this.#hasEnded) return Promise.reject(tooEarly());
    const waiting = Promise.withResolvers<unknown>();
    this.#waiting.set(++this.#number, waiting);
    this.#child.send({ number: this.#number, order });
    return waiting.promise;
  }
}

/** The process has already printed the cause of its exit. */
const tooEarly = (): Error => new Error('A process that makes load ended before the bench.');

export interface RegistryLoadGeneratorOptions {
  readonly address: string;
  readonly key: string;
  readonly announcersFile: string;
  readonly watchersFile: string;
}

/** Maximum instances and watchers per process. */
export const instancesPerProcess = 250;
export const watchersPerProcess = 25;

/** All the instances and watchers of one run. */
export class RegistryLoadGenerator {
  readonly #shape: RegistryLoadGeneratorOptions;
  readonly #announcing: LoadProcess[] = [];
  readonly #watching: LoadProcess[] = [];
  #instances = 0;

  constructor(shape: RegistryLoadGeneratorOptions) {
    this.#shape = shape;
  }

  get instances(): number {
    return this.#instances;
  }

  /**
   * Starts load generator processes until there are `count` instances, and waits until the registry lists all
   * of them.
   */
  async announce(count: number): Promise<void> {
    const started: Promise<unknown>[] = [];
    for (; this.#instances < count; this.#instances += instancesPerProcess) {
      const added = this.#start(this.#shape.announcersFile);
      this.#announcing.push(added);
      started.push(added.ask({ type: 'announce', first: this.#instances, count: instancesPerProcess }));
    }
    await Promise.all(started);
  }

  /**
   * Starts load generator processes until there are `count` watchers, and waits until each has the full
   * instance list.
   */
  async watch(count: number): Promise<void> {
    const started: Promise<unknown>[] = [];
    for (let watchers = 0; watchers < count; watchers += watchersPerProcess) {
      const added = this.#start(this.#shape.watchersFile);
      this.#watching.push(added);
      started.push(added.ask({ type: 'watch', count: watchersPerProcess, instances: this.#instances }));
    }
    await Promise.all(started);
  }

  async change(index: number): Promise<void> {
    const owner = must(
      this.#announcing[Math.floor(index / instancesPerProcess)],
      'the process of the instance',
    );
    await owner.ask({ type: 'change', index });
  }

  announcersTraffic(): Promise<TcpTrafficTotals> {
    return trafficOf(this.#announcing);
  }

  watchersTraffic(): Promise<TcpTrafficTotals> {
    return trafficOf(this.#watching);
  }

  /** CPU of the watching processes, which decode and keep the lists. */
  watchersCpuUs(): number {
    return this.#watching.reduce((sum, each) => sum + each.process.cpuUs(), 0);
  }

  async made(): Promise<readonly TimestampedInstanceVersion[]> {
    const responses = await Promise.all(this.#announcing.map((each) => each.ask({ type: 'made' })));
    return (responses as readonly (readonly TimestampedInstanceVersion[])[]).flat();
  }

  async listed(): Promise<readonly InstanceReregistrationTime[]> {
    const responses = await Promise.all(this.#announcing.map((each) => each.ask({ type: 'listed' })));
    return (responses as readonly (readonly InstanceReregistrationTime[])[]).flat();
  }

  async seen(): Promise<readonly WatcherObservationsResponse[]> {
    return (await Promise.all(
      this.#watching.map((each) => each.ask({ type: 'seen' })),
    )) as readonly WatcherObservationsResponse[];
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#announcing, ...this.#watching].map((each) => each.process.stop()));
  }

  #start(file: string): LoadProcess {
    return new LoadProcess(file, [this.#shape.address, this.#shape.key]);
  }
}

async function trafficOf(processes: readonly LoadProcess[]): Promise<TcpTrafficTotals> {
  const all = (await Promise.all(
    processes.map((each) => each.ask({ type: 'traffic' })),
  )) as TcpTrafficTotals[];
  return all.reduce(
    (sum, each) => ({
      requests: sum.requests + each.requests,
      sentBytes: sum.sentBytes + each.sentBytes,
      receivedBytes: sum.receivedBytes + each.receivedBytes,
    }),
    { requests: 0, sentBytes: 0, receivedBytes: 0 },
  );
}
