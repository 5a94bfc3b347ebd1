import { Worker } from 'node:worker_threads';
import { initialInstanceLifecycleStep, stateAtLifecycleStep } from './steps.ts';
import { DiscoveryViewChecker } from './watcher.ts';

/** A large set of instances and their watchers. */
export class RegistryChurnFixture {
  readonly #address: string;
  readonly #announcers: Worker;
  readonly #watchers: DiscoveryViewChecker[] = [];
  /** The lifecycle step of each instance, indexed by the instance's number. */
  readonly #steps: number[] = [];

  constructor(address: string) {
    this.#address = address;
    this.#announcers = new Worker(new URL('./announcers.ts', import.meta.url), { workerData: { address } });
  }

  add(count: number): void {
    for (let added = 0; added < count; added++) this.#set(this.#steps.length, initialInstanceLifecycleStep);
  }

  /** Adds instances and resolves when all are listed. */
  async addListed(count: number): Promise<void> {
    const waiting = new Set<number>();
    for (let number = this.#steps.length; waiting.size < count; number++) waiting.add(number);
    this.add(count);
    const { promise, resolve } = Promise.withResolvers<void>();
    const listed = (number: number): void => {
      waiting.delete(number);
      if (waiting.size === 0) resolve();
    };
    this.#announcers.on('message', listed);
    await promise;
    this.#announcers.off('message', listed);
  }

  watch(count: number): void {
    for (let added = 0; added < count; added++)
      this.#watchers.push(new DiscoveryViewChecker(this.#address, this.#steps));
  }

  /** Advances the instances from `first` up to, but excluding, `end` by one lifecycle step. */
  advance(first: number, end: number): void {
    for (let number = first; number < end; number++) this.#set(number, (this.#steps[number] ?? 0) + 1);
  }

  /** Advances each instance until it is ready, in this incarnation or the next. */
  advanceToReady(): void {
    this.#steps.forEach((step, number) => {
      for (let next = step; stateAtLifecycleStep(next) !== 'ready'; next++) this.#set(number, next + 1);
    });
  }

  /** The number of watchers whose view differs from the real state. */
  get wrongWatchers(): number {
    return this.#watchers.filter(({ isRight }) => !isRight).length;
  }

  get faults(): readonly string[] {
    return this.#watchers.flatMap(({ faults }) => faults);
  }

  async close(): Promise<void> {
    await Promise.all([
      this.#announcers.terminate(),
      ...this.#watchers.map(({ client }) => client.close()),
    ]);
  }

  #set(number: number, step: number): void {
    this.#steps[number] = step;
    this.#announcers.postMessage({ number, step });
  }
}
