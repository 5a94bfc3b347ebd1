import type { DiscoveryView, Instance } from '../../../network/calls/index.ts';
import { createRegistryClient, type RegistryClient } from '../../../network/registry/index.ts';
import { testHost } from './registry-under-test.ts';
import {
  churnTestServiceName,
  lastLifecycleStepOfIncarnation,
  lifecycleStepOf,
  stateAtLifecycleStep,
} from './steps.ts';

/** Checks each view against the previous one and against the real state of the instances. */
export class DiscoveryViewChecker {
  readonly client: RegistryClient;
  /** The violations found in the views. */
  readonly faults: string[] = [];
  /** The current lifecycle step of each instance. */
  readonly #real: readonly number[];
  #shown: readonly Instance[] = [];

  constructor(address: string, real: readonly number[]) {
    this.#real = real;
    this.client = createRegistryClient({ host: testHost, registries: [address] });
    this.client.discovery.watch(churnTestServiceName, (view) => this.#see(view));
  }

  /** Whether the watcher's view shows every registered instance in its real state, and no other instance. */
  get isRight(): boolean {
    const there = this.#real.filter((step) => stateAtLifecycleStep(step) !== 'gone').length;
    return (
      there === this.#shown.length &&
      this.#shown.every((each) => lifecycleStepOf(each) === this.#real[Number(each.id)])
    );
  }

  #see(view: DiscoveryView): void {
    if (view.status !== 'known') return;
    const before = this.#shown;
    this.#shown = view.instances;
    let news = 0;
    let at = 0;
    for (const instance of view.instances) {
      for (; (before[at]?.id ?? instance.id) < instance.id; at++, news++) this.#judgeDrop(before[at]);
      const old = before[at]?.id === instance.id ? before[at++] : undefined;
      if (old !== instance) news += this.#judgeChange(old, instance);
    }
    for (; at < before.length; at++, news++) this.#judgeDrop(before[at]);
    if (news === 0 && before.length > 0) this.faults.push('a view showed nothing new');
  }

  /** Checks the change of one instance, and returns the number of changes it counts as. */
  #judgeChange(old: Instance | undefined, instance: Instance): 0 | 1 {
    const step = lifecycleStepOf(instance);
    const before = old === undefined ? -1 : lifecycleStepOf(old);
    if (step === before) return 0;
    if (step < before) this.faults.push(`${instance.id} went back from step ${before} to ${step}`);
    const real = this.#real[Number(instance.id)] ?? -1;
    if (step > real) this.faults.push(`${instance.id} was shown at step ${step}, but it is at ${real}`);
    return 1;
  }

  #judgeDrop(dropped: Instance | undefined): void {
    if (dropped === undefined) return;
    const step = lifecycleStepOf(dropped);
    const real = this.#real[Number(dropped.id)] ?? -1;
    if (real < lastLifecycleStepOfIncarnation(step))
      this.faults.push(`${dropped.id} was dropped, but it lives, at step ${real}`);
  }
}
